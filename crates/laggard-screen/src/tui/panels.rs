//! The panels below the cards, and the lists that cover them.

mod call_list;
mod details;
mod explanation;
mod fix_list;
mod fixes;
pub(super) mod help;
mod list;
pub(super) mod parts;
mod prompt;
pub(super) mod replica_fields;
mod risks;
mod settings;
mod summary_page;
mod watch_notice;

pub(super) use details::DetailsPanel;
pub(super) use explanation::ExplanationPanel;
pub(super) use fixes::FixesPage;
pub(super) use help::HelpPage;
pub(super) use list::ListPanel;
pub(super) use prompt::PromptPanel;
pub(super) use risks::RiskPanel;
pub(super) use settings::SettingsPanel;
pub(super) use summary_page::SummaryWidget;
pub(super) use watch_notice::WatchNoticePanel;
