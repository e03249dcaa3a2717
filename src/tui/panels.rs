//! The panels around the cluster: advice, events, details, overlays, hints.

mod cures;
mod details;
mod footer;
mod header;
mod help;
mod list;
mod parts;
mod prompt;
mod question;
mod settings;
mod summary_page;
mod watch_notice;

pub(super) use cures::draw_cures;
pub(super) use details::{
    detail_lines, draw_details_panel, selected_replica_details, selected_replica_summary,
};
pub(super) use footer::{
    draw_events, draw_key_hints, draw_status_line, draw_warning, event_glyph, events_title,
    status_text,
};
pub(super) use header::{advice_rows, draw_advice, sentence_rows};
pub(super) use help::HelpPage;
pub(super) use list::ListPanel;
pub(super) use prompt::PromptPanel;
pub(super) use question::QuestionWidget;
pub(super) use settings::SettingsPanel;
pub(super) use summary_page::SummaryWidget;
pub(super) use watch_notice::WatchNoticePanel;
