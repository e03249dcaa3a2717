//! The settings that only a preset sets. A search and `--linear` show them, but no key changes them.

use laggard_live::{
    Snapshot,
    sentences::{Setting, clock_setting, failover_setting},
};

use super::{
    MissingSetting, SettingResult, SettingState, dial::leaderless, repair::single_primary,
};

fn fixed(setting: Setting) -> SettingState {
    let mut state = SettingState::turning(setting, None, None);
    state.meaning += " (set by the preset)";
    state
}

pub(super) fn read_targets(snapshot: &Snapshot) -> SettingResult {
    let protocol = leaderless(snapshot)?;
    Ok(fixed(Setting::ReadsAsk(
        protocol.read_targets(),
        protocol.speculative(),
    )))
}

pub(super) fn sloppy_quorum(snapshot: &Snapshot) -> SettingResult {
    let is_sloppy = leaderless(snapshot)?.has_sloppy_quorum();
    Ok(fixed(Setting::SloppyQuorum(is_sloppy)))
}

pub(super) fn writes_elsewhere(snapshot: &Snapshot) -> SettingResult {
    let rule = single_primary(snapshot)?.writes_elsewhere;
    Ok(fixed(Setting::OtherWrites(rule)))
}

pub(super) fn failover(snapshot: &Snapshot) -> SettingResult {
    let protocol = &snapshot.view.settings.protocol;
    let setting = failover_setting(protocol).ok_or(MissingSetting::NoLeader)?;
    Ok(fixed(setting))
}

/// Returns the state of the durability setting. A SQL database lacks this setting, because its
/// commit settings decide what a crash loses.
pub(super) fn durability(snapshot: &Snapshot) -> SettingResult {
    let settings = &snapshot.view.settings;
    if settings.sql().is_some() {
        return Err(MissingSetting::NotInSystem);
    }
    Ok(fixed(Setting::Disk(settings.protocol.durability())))
}

pub(super) fn retransmission(snapshot: &Snapshot) -> SettingResult {
    let rules = leaderless(snapshot)?.retransmit();
    Ok(fixed(Setting::Retransmission(rules)))
}

pub(super) fn tombstones(snapshot: &Snapshot) -> SettingResult {
    let rules = leaderless(snapshot)?.tombstones();
    Ok(fixed(Setting::Tombstones(
        rules.map(|rules| rules.gc_grace),
    )))
}

pub(super) fn failure_detector(snapshot: &Snapshot) -> SettingResult {
    let rules = leaderless(snapshot)?.failure_detector();
    Ok(fixed(Setting::Detector(rules.map(|rules| rules.timeout))))
}

pub(super) fn clocks(snapshot: &Snapshot) -> SettingState {
    fixed(clock_setting(snapshot.view.settings.clocks))
}
