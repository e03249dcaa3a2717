//! The table of actions, each with its name, group, keys, hint and description. Help lists the
//! actions of a group in this order, and the line of key hints shows as many of the first ones as
//! fit.

use std::sync::LazyLock;

use laggard_term::platform::events::KeyCode::{
    BackTab, Backspace, Delete, Down, End, Enter, Esc, F, Home, Left, PageDown, PageUp, Right, Tab,
    Up,
};

use super::{
    chord::{
        ActionGroup, HintVisibility,
        KeyChord::{self, Control, ControlKey, Key, Range},
        KeymapLayer, key,
    },
    view::View,
};

/// One row of the table of actions.
#[derive(Debug, Clone, Copy)]
pub struct ActionEntry {
    pub action: Action,
    /// The command name, in kebab-case.
    pub name: &'static str,
    pub group: ActionGroup,
    /// Pairs of layers and the chords that they bind. Hints show the first chord.
    pub keys: &'static [(&'static [KeymapLayer], &'static [KeyChord])],
    /// The short name in the line of key hints.
    pub label: &'static str,
    /// Other words for the action, which searches find.
    pub also: &'static str,
    /// Other names of the action, including those of the actions that it has replaced.
    pub aliases: &'static str,
    pub hint: HintVisibility,
    /// The description in help and in the palette.
    pub doc: &'static str,
    /// The parts of `doc`. A short form may end after any of them.
    clauses: &'static [&'static str],
}

impl ActionEntry {
    /// Returns the short forms of the description, the shortest first.
    pub fn short_docs(&self) -> impl Iterator<Item = String> {
        (1..self.clauses.len()).map(|count| self.clauses[..count].concat() + ".")
    }

    /// Returns the keys of the action in a layer, or else those in the layer's fallback.
    pub fn keys_in(&self, layer: KeymapLayer) -> &'static [KeyChord] {
        let binding_in =
            |layer: KeymapLayer| self.keys.iter().find(|(bound, _)| bound.contains(&layer));
        let binding = binding_in(layer).or_else(|| binding_in(layer.fallback()?));
        binding.map_or_default(|(_, chords)| *chords)
    }

    /// Returns all keys that `layer` itself binds to the action, without those of its fallback.
    pub(super) fn own_keys_in(&self, layer: KeymapLayer) -> impl Iterator<Item = KeyChord> {
        self.keys
            .iter()
            .filter(move |(layers, _)| layers.contains(&layer))
            .flat_map(|(_, chords)| chords.iter().copied())
    }

    /// Returns true if the palette offers the action. The other actions only work in a prompt, a
    /// list or a question, need the number of their key, or would only move within the palette.
    pub fn is_in_palette(&self) -> bool {
        let needs_layer = matches!(
            self.group,
            ActionGroup::Typing | ActionGroup::Question | ActionGroup::Remote
        );
        let is_navigation = matches!(
            self.action,
            Action::Pick(_)
                | Action::Left
                | Action::Right
                | Action::Up
                | Action::Down
                | Action::Close
                | Action::Palette
        );
        !needs_layer && !is_navigation
    }

    /// Returns true if help lists the action. Keys that do the same in every program are left out.
    pub(crate) fn is_listed(&self) -> bool {
        use Action::{Close, Down, Left, Right, Up};
        self.group != ActionGroup::Typing
            && !matches!(self.action, Left | Right | Up | Down | Close)
    }

    /// Returns what the user types to run an action that has no key on the main screen: `:redo`.
    pub fn palette_command(&self) -> Option<String> {
        if !self.is_in_palette() || self.is_bound_in(KeymapLayer::Main) {
            return None;
        }
        Some(format!(":{}", self.name))
    }

    /// Returns the keys in the action's first binding, or its palette command if it has one.
    pub fn key_names(&self) -> Vec<String> {
        if let Some(command) = self.palette_command() {
            return vec![command];
        }
        let chords = self.keys.first().map(|(_, chords)| *chords);
        chords
            .unwrap_or_default()
            .iter()
            .map(KeyChord::to_string)
            .collect()
    }

    pub fn is_bound_in(&self, layer: KeymapLayer) -> bool {
        !self.keys_in(layer).is_empty()
    }
}

/// Defines [`Action`] and its table from rows of this form:
///
/// `Variant(type = sample) "name" Group Hint "label" also "search words" aliases "other-names",
/// Layers: keys; Layers: keys => "description" ", further clause",`
///
/// The description is written in clauses, and a narrow list leaves out the last ones. Each further
/// clause begins with the punctuation that joins it to the one before.
///
/// An action without layers has no key. The palette runs it by its name.
macro_rules! actions {
    ($(
        $action:ident $(($data:ty = $sample:literal))? $name:literal $group:ident $hint:ident $label:literal $(also $also:literal)? $(aliases $aliases:literal)?
        $(, $($($layer:ident)+ : $($chord:expr),+);+)? => $($clause:literal)+,
    )*) => {
        /// What a key, a click or a command name asks for.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Action {
            $(#[doc = concat!($($clause),+)] $action $(($data))?,)*
            /// Show a view. Only the tab bar asks for this.
            Show(View),
        }

        const ACTIONS: &[ActionEntry] = &[$(ActionEntry {
            action: Action::$action $(($sample))?,
            name: $name,
            group: ActionGroup::$group,
            keys: &[$($((&[$(KeymapLayer::$layer),+], &[$($chord),+])),+)?],
            label: $label,
            also: concat!($($also)?),
            aliases: concat!($($aliases)?),
            hint: HintVisibility::$hint,
            doc: concat!($($clause),+),
            clauses: &[$($clause),+],
        }),*];
    };
}

actions! {
    Write "write" Data Shown "write", Main: key('w') =>
        "Write the next value at the selected replica"
        ", as the selected client.",
    Read "read" Data Shown "read", Main: key('r') =>
        "Read at the selected replica"
        ", as the selected client.",
    Isolate "isolate" Faults Shown "isolate" also "partition cut sides split groups mouse click drag", Main: key('p') =>
        "Cut the selected replica off"
        ", or move it across the partition"
        ". Press it twice in a row to give the replica a side of its own"
        ". A replica that is alone rejoins the largest side"
        ". With the mouse, click between two cards"
        ", or drag a card to another side or to an empty place.",
    CutZone "cut-zone" Faults Hidden "cut zone" also "zone region datacenter" aliases "cut-off-zone isolate-zone partition-zone cut-region cut-data-centre" =>
        "Cut off the zone of the selected replica.",
    Heal "heal" Faults Shown "heal", Main: key('P') =>
        "Heal every partition, and restore every cut link.",
    RunUntilConverged "run-until-converged" Time Shown "converge", Main: key('g') =>
        "Run until all replicas agree" ", and skip most of a long wait.",
    Explain "explain" Views Shown "why?", Main: key('e') =>
        "Explain the latest anomaly"
        ", or else the selected replica, and list the changes that would have helped"
        ". If nothing has gone wrong, tell what could have. Press it again for the verdicts on the whole run.",
    PauseOrRun "pause" Time Shown "pause", Main: key(' ') =>
        "Pause"
        ", or run again"
        ". Unlike an automatic pause, this one continues after writes and faults.",
    Help "help" Program Shown "help", Main Question: key('?'); Prompt Choice: Key(F(1)) =>
        "Show one page of help"
        ". From there, you can search everything.",
    Pick(u8 = 1) "pick" Move Shown "pick", Main: Range('1', '9') =>
        "Pick a replica by its number.",
    Left "left" Move Hidden "left", Main: Key(Left); Prompt: Key(Left) =>
        "Pick the replica to the left, move left"
        ", or lower the chosen setting.",
    Down "down" Move Hidden "down", Main: Key(Down); Prompt Choice Help: Key(Down) =>
        "Pick the replica below"
        ", move down, or go to the next event in the Timeline.",
    Up "up" Move Hidden "up", Main: Key(Up); Prompt Choice Help: Key(Up) =>
        "Pick the replica above"
        ", move up, or go to the previous event in the Timeline.",
    Right "right" Move Hidden "right", Main: Key(Right); Prompt: Key(Right) =>
        "Pick the replica to the right, move right"
        ", or raise the chosen setting.",
    Client "client" Move Shown "client" also "add new third another user who" aliases "add-client", Main: key('i') =>
        "Choose who reads and writes"
        ": each other client in turn, and then a new one.",
    NextKey "next-key" Move Hidden "next key", Main: key('a') =>
        "Show the next key of the data.",
    Inspect "inspect" Move Secondary "explain", Main: Key(Enter) =>
        "Show the details of the selected replica"
        ". In a panel, a tab or the join page, act on the selected item.",
    Filter "filter" Views Secondary "filter", Main: key('/') =>
        "Show only the operations and events that match a filter"
        ": client:bob key:cart kind:read outcome:unknown stale.",
    AllMessages "all-messages" Views Secondary "all messages", Main: key('m') =>
        "Draw more messages in the Timeline"
        ": its full form, then every message, then fewer again.",
    Close "close" Move Secondary "close", Main Prompt Choice Help Question: Key(Esc); Help: Key(F(1)) =>
        "Close the open panel.",
    WriteTyped "write-typed" Data Hidden "write …", Main: key('W') =>
        "Write with your own value, key, level, client or condition.",
    ReadTyped "read-typed" Data Hidden "read …" =>
        "Read with a key, level and client of your own.",
    Delete "delete" Data Hidden "delete" =>
        "Delete the current key at the selected replica"
        "; on the join page, remove the selected participant from the class.",
    Crash "crash" Faults Shown "crash" also "failure outage", Main: key('c') =>
        "Crash the selected replica"
        ": anything held only in memory is lost.",
    Stop "stop" Faults Hidden "shut down" also "maintenance upgrade drain" =>
        "Shut the selected replica down cleanly"
        ": it saves its data and, if the protocol allows, notifies its peers.",
    Restart "restart" Faults Hidden "restart" aliases "thaw revive", Main: key('C') =>
        "Restart the selected replica"
        ", or thaw it if it is frozen.",
    Destroy "destroy" Faults Hidden "destroy" also "failure outage" =>
        "Destroy the selected replica"
        ": its disk is gone too"
        "; a restart brings it back empty"
        ". A Cassandra node must be replaced instead.",
    Freeze "freeze" Faults Hidden "freeze" also "pause unresponsive", Main: key('z') =>
        "Freeze the selected replica"
        ": it keeps its data but does not respond. Press again to thaw it.",
    RepairNow "repair-now" Faults Hidden "repair now" also "anti-entropy", Main: key('f') =>
        "Repair now"
        ": the selected replica exchanges its keys with their other replicas, both ways"
        ". On a picked link, only its two ends sync"
        ". On a SQL server"
        ": follow another primary, cancel a commit, and other tasks.",
    Promote "promote" Faults Hidden "promote" also "leader" =>
        "Promote the selected replica to primary"
        ": a failover by hand.",
    AddReplica "add-replica" Faults Hidden "add replica" also "bootstrap grow scale member" aliases "new-replica new-follower" =>
        "Add a replica, in the zone of the selected one"
        ". It copies the existing data.",
    AddEmptyReplica "add-empty-replica" Faults Hidden "empty replica" also "auto_bootstrap member" =>
        "Add a replica that owns its keys immediately, without copying them.",
    RemoveReplica "remove-replica" Faults Hidden "remove replica" also "decommission removenode shrink member" =>
        "Remove the selected replica from the cluster, whether it is up or down.",
    ReplaceReplica "replace-replica" Faults Hidden "replace replica" also "replace_address member" =>
        "Replace the selected replica"
        ", which must be down, with a new machine that copies data from its peers.",
    Cleanup "cleanup" Faults Hidden "cleanup" also "member" =>
        "Make all replicas drop the keys that they no longer own.",
    SkewClock "skew-clock" Faults Hidden "clock skew" =>
        "Skew the selected replica's clock by an amount that you type.",
    PickLink "pick-link" Network Shown "pick a link" also "slow latency delay mouse click wheel", Main: key('l') =>
        "Pick a link of the selected replica, to slow or cut it"
        ". Type a digit next to choose the other end"
        "; the same key and the arrows pick another link"
        ". With the mouse, click a link, and turn the wheel for its latency.",
    CutLink "cut-link" Network Hidden "cut link" also "partition restore", Main: key('x') =>
        "Cut the picked link in both directions"
        ", or restore it.",
    CutOneWay "one-way" Network Hidden "one way" also "partition asymmetric direction", Main: key('o') =>
        "Cut the picked link one way"
        ": first from the selected replica, then towards it, then not at all.",
    LessLatency "less-latency" Network Shown "less latency" also "delay", Main: key('-') =>
        "Less latency on the picked link"
        ", or else on every link"
        "; this affects only messages sent from now on.",
    MoreLatency "more-latency" Network Shown "more latency" also "delay", Main: key('+'), key('=') =>
        "More latency on the picked link"
        ", or else on every link"
        "; this affects only messages sent from now on.",
    Messages "messages" Network Hidden "messages" aliases "hold hold-message drop-message deliver-message delay-message", Main: key('d') =>
        "Stop the clock and list the messages in flight"
        ": deliver one, drop, duplicate, delay or hold it"
        "; or lose a client's next request or answer.",
    StepForward "step" Time Shown "step", Main: key('.') =>
        "Step to the next event.",
    StepBack "step-back" Time Hidden "step back" also "rewind", Main: key(',') =>
        "Step back one event"
        "; a command given there starts a branch.",
    Slower "slower" Time Hidden "slower" aliases "slow-motion slow-down", Main: key('<') =>
        "Slow the simulation down.",
    Faster "faster" Time Hidden "faster" aliases "fast-forward speed-up", Main: key('>') =>
        "Speed the simulation up.",
    StartOver "start-over" Time Hidden "start over" aliases "reset afresh start-again new-run to-start", Main: key('R') =>
        "Start over with the same settings"
        ": the initial data, and no faults"
        ". Undo returns to the old run.",
    ToLatest "to-latest" Time Hidden "latest", Main: Key(End) =>
        "Go to the latest moment of the session.",
    Undo "undo" Time Shown "undo", Main: key('u') =>
        "Undo the last action"
        ", as if it had never happened.",
    Redo "redo" Time Hidden "redo" =>
        "Redo the action that was undone last.",
    Branches "branches" Time Hidden "branches" =>
        "List the branches of the session"
        "; Enter goes there.",
    NextSentence "tell-on" Time Shown "go on" also "next story" aliases "next-step", Main: key('n') =>
        "Run the preset's script up to its next sentence or question"
        ". Press it again to skip the wait.",
    PreviousSentence "tell-back" Time Hidden "go back", Main Question: key('N') =>
        "Go back to the previous sentence or question.",
    Practice "practice" Time Hidden "practice" also "problems exercise" =>
        "Solve the practice problems of this lesson, with new cases each time.",
    NextView "next-view" Views Shown "view", Main: Key(Tab) =>
        "Show the next view.",
    PreviousView "previous-view" Views Hidden "previous view", Main: Key(BackTab) =>
        "Show the previous view.",
    JoinPage "join" Views Hidden "join" =>
        "Show how to join by phone, and who has joined.",
    Settings "settings" Views Shown "settings" also "knobs", Main: key('K') =>
        "Show the settings below the cards"
        ": Up and Down choose one, Left and Right change it, Enter types a value.",
    Compare "compare" Views Hidden "compare" also "versus", Main: key('V') =>
        "Side by side on one clock"
        ": the same seed under another setting from the beginning"
        ", or an abandoned future"
        "; pressed again, end.",
    Keep "keep" Views Hidden "keep the fix" aliases "apply use-this adopt keep-fix apply-fix", Main: key('k') =>
        "Go on with the right-hand run of a comparison"
        ", with its settings and its history. Undo returns to the other.",
    Names "names" Views Hidden "names" also "privacy participants" =>
        "Show the names of participants in place of their numbers"
        ", or hide the names again.",
    Copy "copy" Program Hidden "copy", Choice Help: Control('y') =>
        "Copy the selected item to the terminal's clipboard"
        ": the explanation, the replica's line, the event or operation"
        "; in a list, Ctrl-Y copies its line.",
    CopyCommand "copy-command" Program Hidden "share" =>
        "Copy the link to this moment"
        ", or a command line that reopens the run.",
    Palette "palette" Program Hidden "palette", Main Question: key(':') =>
        "Run any action by name, even one that has no key"
        ", or find a setting, a term or a preset.",
    OpenPreset "open-preset" Program Hidden "presets" also "load", Main Help: Control('o') =>
        "List the presets and lessons with a preview, and open one.",
    Reload "reload" Program Hidden "reload" aliases "reread" =>
        "Read the preset's file again, and play it to the same step"
        ". Undo returns to the old run.",
    Save "save" Program Hidden "save" =>
        "Save the session up to now as a preset in the working directory"
        ": it replays identically.",
    SaveVotes "save-votes" Program Hidden "save votes" also "export csv" =>
        "Save the votes of all lessons so far as a CSV table in the working directory.",
    Resume "resume" Program Hidden "resume" =>
        "Resume the last session where it ended, even if the program was killed"
        ": its run, its script, its class and their votes"
        ". Run it again for the run before that.",
    Screenshot "screenshot" Program Hidden "screenshot" =>
        "Save the screen as an SVG picture in the working directory.",
    Record "record" Program Hidden "record" also "video" =>
        "Record the screen as an asciicast"
        " in the working directory"
        "; run it again to stop.",
    Redraw "redraw" Program Hidden "redraw" =>
        "Redraw the whole screen.",
    Suspend "suspend" Program Hidden "suspend", Main Prompt Choice Help Question: Control('z') =>
        "Return to the shell"
        "; `fg` comes back.",
    Quit "quit" Program Shown "quit" also "exit",
        Main Question: key('q'), Control('c'); Prompt Choice Help: Control('c') =>
        "Quit.",
    Accept "accept" Typing Shown "accept", Prompt Choice Help: Key(Enter) =>
        "Accept the line, choose the entry"
        ", or run the action.",
    Complete "complete" Typing Shown "complete", Prompt: Key(Tab) =>
        "Complete the word"
        ", or move to the next field.",
    EraseBack "erase-back" Typing Hidden "erase", Prompt Choice Help: Key(Backspace), Control('h') =>
        "Erase the character before the cursor.",
    EraseForward "erase-forward" Typing Hidden "erase forward", Prompt: Key(Delete) =>
        "Erase the character under the cursor.",
    EraseWord "erase-word" Typing Hidden "erase word", Prompt: Control('w') =>
        "Erase the word before the cursor.",
    WordLeft "word-left" Typing Hidden "word left", Prompt: ControlKey(Left) =>
        "Move the cursor to the previous word.",
    WordRight "word-right" Typing Hidden "word right", Prompt: ControlKey(Right) =>
        "Move the cursor to the next word.",
    EraseAll "erase-all" Typing Hidden "erase all", Prompt Choice Help: Control('u') =>
        "Erase the line.",
    ToFirst "to-first" Typing Hidden "first", Prompt Choice Help Table: Key(Home) =>
        "Go to the beginning of the line or list.",
    ToLast "to-last" Typing Hidden "last", Prompt Choice Help Table: Key(End) =>
        "Go to the end of the line or list.",
    PageUp "page-up" Typing Hidden "page up", Choice Help Table: Key(PageUp) =>
        "Move up a page.",
    PageDown "page-down" Typing Hidden "page down", Choice Help Table: Key(PageDown) =>
        "Move down a page.",
    Answer(u8 = 0) "answer" Question Shown "answer", Question: Range('a', 'e') =>
        "Answer the question.",
    Hands(u8 = 0) "hands" Question Hidden "type hands", Question: Range('0', '9') =>
        "Type how many hands are up for the marked answer.",
    MoreHands "more-hands" Question Shown "one more hand", Question: key('+'), key('=') =>
        "Count one more hand for the marked answer.",
    FewerHands "fewer-hands" Question Hidden "one hand less", Question: key('-') =>
        "Count one fewer hand for the marked answer.",
    VoteAgain "vote-again" Question Shown "second vote", Question: key('v') =>
        "Keep the votes and vote again, after the class has discussed the question.",
    ShowVotes "show-votes" Question Shown "bars", Question: key('s'); RemoteQuestion: key('.') =>
        "Show the votes for each answer as bars while the vote is open"
        ", or hide them again.",
    Reveal "reveal" Question Shown "reveal", Question: Key(Enter), key('n') =>
        "Reveal the answer.",
    Forward "forward" Remote Shown "forward", Remote RemoteQuestion: Key(PageDown) =>
        "Forward"
        ": reveal the answer"
        "; do the next step of the preset"
        "; otherwise follow the advice, if it is a single key"
        "; otherwise go to the next event.",
    Backward "backward" Remote Shown "back", Remote RemoteQuestion: Key(PageUp) =>
        "Go back one sentence of the script or, without a script, back one event.",
    RemotePause "remote-pause" Remote Shown "pause", Remote: key('.'), key('b') =>
        "Pause"
        ", or run again.",
}

/// Every action.
pub static TABLE: LazyLock<Vec<ActionEntry>> = LazyLock::new(|| ACTIONS.to_vec());

impl Action {
    /// Returns this action with the number that belongs to the key at `offset` in a range of keys.
    /// Replicas count from 1, and answers from 0.
    pub(crate) fn with_number(self, offset: u8) -> Self {
        match self {
            Self::Pick(_) => Self::Pick(offset.saturating_add(1)),
            Self::Answer(_) => Self::Answer(offset),
            Self::Hands(_) => Self::Hands(offset),
            other => other,
        }
    }

    /// Returns true if both are the same action, whatever their numbers are.
    pub fn is_kind_of(self, other: Self) -> bool {
        match (self, other) {
            (Self::Show(view), Self::Show(other)) => view == other,
            _ => std::mem::discriminant(&self) == std::mem::discriminant(&other),
        }
    }
}
