//! The caption of a busy run, which gives totals and stays long enough for people to read it.

use std::time::Duration;

use laggard_explain::sentences::short_duration;
use laggard_run::check::AnomalyKind;
use laggard_sim::{SimDuration, SimTime};
use laggard_support::text::pluralize;

use super::{Caption, CaptionKind, Captions, latest::Event};
use crate::{
    sentences::Headline,
    snapshot::cache::{BusyCaption, BusyCaptionKey},
};

/// The caption stays for this time, and longer if the clock runs fast.
const BUSY_PERIOD: SimDuration = SimDuration::secs(1);
/// The caption begins with a fault for this long after the fault.
const FAULT_LEAD_TIME: SimDuration = SimDuration::secs(3);

impl Captions<'_> {
    /// Returns the same caption for a whole period, unless a fault happens in it.
    pub(super) fn busy_caption(&self) -> Caption {
        let now = self.snapshot.run.position().time;
        let period = self
            .snapshot
            .clock
            .speed
            .virtual_span(Duration::from_secs(1))
            .max(BUSY_PERIOD);
        let period_number = |time: SimTime| time.since(SimTime::ZERO).whole(period);
        let key = BusyCaptionKey {
            generation: self.snapshot.run.generation(),
            focus: self.snapshot.focus.key,
            last_fault: self.latest_change().map(Event::position),
        };
        if let Some(cached) = &self.snapshot.lock_answers().busy_caption
            && cached.key == key
            && cached.time <= now
            && period_number(cached.time) == period_number(now)
        {
            let Headline { lead, rest } = cached.headline.clone();
            let has_anomalies = cached.has_anomalies;
            return Caption::new(CaptionKind::Busy { has_anomalies }, lead, rest);
        }
        // The answer cache must be unlocked here, because the caption of an anomaly locks it for a
        // forecast.
        let caption = self.totals_caption(now);
        self.snapshot.lock_answers().busy_caption = Some(BusyCaption {
            key,
            time: now,
            headline: caption.clone().into(),
            has_anomalies: caption.kind.is_anomaly(),
        });
        caption
    }

    fn totals_caption(&self, now: SimTime) -> Caption {
        let tally = self.snapshot.findings.tally;
        let failed = tally.refused + tally.timed_out;
        let losses = self
            .snapshot
            .run
            .ledger()
            .anomalies()
            .of(AnomalyKind::LostWrite);
        let lost_writes = losses.map_or(0, |losses| losses.count);

        let mut problems = Vec::new();
        if tally.stale_reads > 0 {
            problems.push(pluralize(tally.stale_reads, "stale read"));
        }
        if lost_writes > 0 {
            problems.push(pluralize(lost_writes, "lost write"));
        }
        if failed > 0 {
            problems.push(format!("{failed} failed"));
        }
        if problems.is_empty() {
            problems.push("none stale, lost or failed".into());
        }
        let totals = format!(
            "By {}: {}, {}.",
            short_duration(now.since(SimTime::ZERO)),
            pluralize(tally.reads + tally.writes + failed, "operation"),
            problems.join(", ")
        );
        let kind = CaptionKind::Busy {
            has_anomalies: tally.stale_reads + lost_writes > 0,
        };
        Caption::new(kind, self.busy_lead(now), totals)
    }

    /// Returns the lead of a recent fault or command, or else that of the latest anomaly.
    fn busy_lead(&self, now: SimTime) -> String {
        if let Some(change) = self.latest_change()
            && now.since(change.position().time) <= FAULT_LEAD_TIME
        {
            return self.event_caption(change).lead;
        }
        match self.latest_reported_anomaly() {
            Some(anomaly) => self.anomaly_caption(anomaly).lead,
            None => "Clients keep the replicas busy.".into(),
        }
    }
}
