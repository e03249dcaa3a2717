//! Copies to the clipboard: the selection, or the link or command line that opens the run again.

use laggard_run::CommandSource;
use laggard_sim::protocol::program::NotForPrograms;
use laggard_support::shell::{shell_quote, with_program_option};
use laggard_view::{Snapshot, sentences::Refusal};

use crate::{
    link::RunLink,
    tui::{
        state::{
            ANY_RISK, ActionResult, Effect, ListChoice, ListEntry, ListKind, Overlay, SidePanel, Ui,
        },
        views,
    },
};

const RESTART: &str = "the command that restarts this run";
const LINK: &str = "the link to this moment";

impl Ui {
    pub(super) fn copy(&mut self, snapshot: &Snapshot) -> ActionResult {
        let copy = self
            .copy_selection(snapshot)
            .ok_or(Refusal::NothingToCopy)?;
        Ok(vec![copy])
    }

    /// Returns the effect that copies what is selected to the clipboard.
    fn copy_selection(&self, snapshot: &Snapshot) -> Option<Effect> {
        if let Overlay::Choice(_, list) = &self.overlay {
            let entry = *list.filtered().get(list.selected)?;
            let line = format!("{}  {}", entry.label, entry.text);
            return Some(Effect::Copy {
                what: "the chosen line".into(),
                text: line.trim().to_owned(),
            });
        }
        if let Some(risks) = self.shown_risks(snapshot)
            && !risks.answers().is_empty()
        {
            return Some(Effect::Copy {
                what: ANY_RISK.into(),
                text: risks.lines().join("\n"),
            });
        }
        if self.side_panel == SidePanel::Explanation
            && !self.shows_details(snapshot)
            && !snapshot.diagnosis.explanation.lines.is_empty()
        {
            let name = snapshot.view.replica_name(self.explained(snapshot).node);
            return Some(Effect::Copy {
                what: format!("the explanation of {name}"),
                text: snapshot.diagnosis.explanation.lines.join("\n"),
            });
        }
        views::copy_selection(self, snapshot)
    }

    /// In the web page, copies the link to this moment. In a terminal, offers a choice between that
    /// link and a command line. A run with a program has only the command line.
    pub(super) fn copy_run(&mut self, snapshot: &Snapshot) -> ActionResult {
        let restart = self.restart_command(snapshot);
        if snapshot.scenario.settings.program().is_some() {
            let text = restart.ok_or_else(|| NotForPrograms::Records.to_string())?;
            let what = RESTART.into();
            return Ok(vec![Effect::Copy { what, text }]);
        }
        let link = RunLink::to_moment(snapshot)
            .map_err(|error| Refusal::NotRepeatable(error.to_string()))?;
        let address = format!("{}{link}", self.options.page);
        if cfg!(not(feature = "native")) {
            return Ok(vec![Effect::Copy {
                what: LINK.into(),
                text: address,
            }]);
        }
        let (what, command) = match restart {
            Some(command) => (RESTART, command),
            None => (
                "the command that opens this moment",
                format!("laggard {}", shell_quote(&link.to_string())),
            ),
        };
        let entry = |label: &str, what: &'static str, text| {
            ListEntry::new(ListChoice::Copy { what, text }, label, what)
        };
        let entries = vec![
            entry("command", what, command),
            entry("link", LINK, address),
        ];
        Ok(self.open_list(ListKind::Copy, entries))
    }

    /// Returns the command that begins the run again, unless the user has given commands by hand
    /// or has overridden settings.
    fn restart_command(&self, snapshot: &Snapshot) -> Option<String> {
        let mut given = snapshot
            .run()
            .log()
            .iter()
            .take(snapshot.playhead.commands.so_far);
        let by_hand = given.any(|entry| !matches!(entry.cause, CommandSource::Script(_)));
        if by_hand || snapshot.scenario.is_changed || !snapshot.scenario.has_captions {
            return None;
        }
        let preset = self.preset.as_ref()?;
        let program = self.options.program_of(&snapshot.scenario);
        let arguments = with_program_option(&shell_quote(preset), program);
        Some(format!("laggard {arguments} --seed {}", snapshot.seed.0))
    }
}
