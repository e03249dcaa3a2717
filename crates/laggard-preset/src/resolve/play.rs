//! Resolves the section `play`, which has the rules of a game level.

use std::sync::Arc;

use laggard_sim::{
    NodeId,
    scenario::{GameLevel, MoveKind, MoveRule, TurnKind},
};

use super::{LineMode, PresetResolver};
use crate::{
    document::{BorrowedPath, PathRef},
    file::{LeastMoves, MoveConfig, MoveFields, PlayConfig, Preset, SignedDuration},
};

/// The number of replicas that fit on the screen of the game.
const MAX_REPLICAS: usize = 5;
const MAX_KEYS: usize = 3;
/// The largest number of moves in a level. The cost of an exhaustive search grows exponentially
/// with it.
const MAX_MOVES: usize = 5;
const MAX_RULES: usize = 8;
const MAX_FIXES: usize = 6;
/// The default of `by` for a move, which is five seconds.
const DEFAULT_AMOUNT: SignedDuration = SignedDuration(5_000_000_000);

impl PresetResolver<'_> {
    /// Returns the rules of a level, or `None` if the preset is not a level.
    pub(super) fn game_level(&mut self, preset: &Preset) -> Option<GameLevel> {
        let play = preset.play.as_ref()?;
        let top = BorrowedPath::Root;
        let at = top.key("play");

        self.check_play(play, preset, &at);
        self.check_max(
            self.replicas.list().len(),
            MAX_REPLICAS,
            "replicas in a level",
            &top.key("cluster"),
        );
        self.check_max(
            self.keys.list().len(),
            MAX_KEYS,
            "keys in a level",
            &top.key("data"),
        );
        self.check_max(
            play.allow.len(),
            MAX_RULES,
            "kinds of moves",
            &at.key("allow"),
        );
        self.check_max(play.cures.len(), MAX_FIXES, "cures", &at.key("cures"));
        if preset.script.is_empty() {
            let help = "write under `script` what clients do if the player does nothing";
            self.add_error(&at, "this level has no script", help);
        }
        if preset.workload.is_some() {
            let help = "write each operation as a step of the `script`";
            self.add_error(&top.key("workload"), "a level cannot have a workload", help);
        }
        let fixes_at = at.key("cures");
        for (index, fix) in play.cures.iter().enumerate() {
            let at = fixes_at.index(index);
            self.check_text(&fix.say, &at.key("say"), LineMode::One);
            self.paragraph(fix.price.as_deref(), &at.key("price"));
        }

        let rules = play.allow.iter().enumerate();
        Some(GameLevel {
            goal: play.goal.trim_end().into(),
            reached: self.condition(&play.reached, &at.key("reached")),
            max_moves: play.moves as usize,
            least_moves: match play.least {
                LeastMoves::Count(count) => Some(count as usize),
                LeastMoves::Never(_) => None,
            },
            rules: rules
                .map(|(index, rule)| self.move_rule(rule, &at.key("allow").index(index)))
                .collect(),
            turns: play
                .turns
                .clone()
                .unwrap_or_else(|| vec![TurnKind::Story, TurnKind::Data]),
            hints: self.hint_texts(&play.hints, &at.key("hints")),
            debrief: self
                .paragraph(Some(&play.debrief), &at.key("debrief"))
                .unwrap_or_default(),
            never_promised: self
                .paragraph(play.never_promised.as_deref(), &at.key("never_promised")),
            source: self.paragraph(play.source.as_deref(), &at.key("source")),
            fixes: play.cures.clone(),
            line: self.report.document.line(&at.path()),
        })
    }

    /// Checks the goal and the number of moves, and that the preset is not also a lesson.
    fn check_play(&mut self, play: &PlayConfig, preset: &Preset, at: PathRef) {
        self.check_text(&play.goal, &at.key("goal"), LineMode::Many);
        self.check_max(play.moves as usize, MAX_MOVES, "moves", &at.key("moves"));
        if play.moves == 0 {
            self.add_error(&at.key("moves"), "nobody can move", "allow at least 1 move");
        }
        if preset.lesson.is_some() {
            let help = "a lesson's own task belongs under `lesson.goal`";
            self.add_error(at, "a lesson cannot have `play`", help);
        }
    }

    fn paragraph(&mut self, text: Option<&str>, at: PathRef) -> Option<Arc<str>> {
        let text = text?;
        self.check_text(text, at, LineMode::Many);
        Some(text.trim_end().into())
    }

    pub(super) fn hint_texts(&mut self, hints: &[String], at: PathRef) -> Vec<Arc<str>> {
        hints
            .iter()
            .enumerate()
            .filter_map(|(index, hint)| self.paragraph(Some(hint), &at.index(index)))
            .collect()
    }

    fn move_rule(&mut self, config: &MoveConfig, at: PathRef) -> MoveRule {
        let plain = |kind| MoveFields {
            kind,
            at: None,
            duration: None,
            by: None,
            say: None,
        };
        let MoveFields {
            kind,
            at: names,
            duration,
            by,
            say,
        } = match config {
            MoveConfig::Word(kind) => plain(*kind),
            MoveConfig::Described(fields) => fields.clone(),
        };

        for (key, is_misplaced) in [
            ("at", names.is_some() && !kind.hits_replicas()),
            ("for", duration.is_some() && !kind.can_end()),
            ("by", by.is_some() && !kind.has_amount()),
        ] {
            if is_misplaced {
                self.add_error(
                    &at.key(key),
                    format!("this move has no `{key}`"),
                    "remove it",
                );
            }
        }

        let amount = self.offset(by.unwrap_or(DEFAULT_AMOUNT), &at.key("by"));
        if by.is_some_and(|by| has_no_effect(kind, by)) {
            self.add_error(
                &at.key("by"),
                "this move would do nothing",
                "give it a time such as 5s",
            );
        }

        let node = |(index, name): (usize, &String)| self.node(name, &at.key("at").index(index));
        let mut replicas: Vec<NodeId> = match &names {
            Some(names) => names.iter().enumerate().map(node).collect(),
            None => (0..self.replicas.list().len()).map(NodeId::at).collect(),
        };
        replicas.sort_unstable();
        replicas.dedup();

        self.check_text(
            say.as_deref().unwrap_or_default(),
            &at.key("say"),
            LineMode::One,
        );
        let duration = duration.map(|span| self.span(span, &at.key("for")));
        MoveRule {
            kind,
            replicas,
            duration,
            amount,
            text: say.map(Into::into),
        }
    }
}

/// Returns true if a move by this amount changes nothing. Only a clock can move backwards.
fn has_no_effect(kind: MoveKind, SignedDuration(nanos): SignedDuration) -> bool {
    match kind {
        MoveKind::Clock => nanos == 0,
        _ => nanos <= 0,
    }
}
