//! What goes into the log of anomalies, and the little that must be remembered to tell it: when a client saw
//! what, which writes may have been lost, who reigns beside whom.

use std::sync::Arc;

use crate::{
    action::{KeyOperation, SessionGuarantee},
    base::{ClientId, KeyId, LazyValue, NodeId, OperationId, RunPosition},
    check::{Anomaly, AnomalyKind, Evidence, Staleness, ledger::watch::Leadership, verdict::pluralize},
    data::{KeyState, Version},
    sim::{DisplayNames, OperationOutcome, Simulation},
};

mod losses;

use super::{Asked, Ledger, Worst};

impl Ledger {
    fn log(
        &mut self,
        kind: AnomalyKind,
        at: RunPosition,
        key: KeyId,
        node: NodeId,
        evidence: impl Fn() -> Vec<Evidence> + Send + Sync + 'static,
    ) -> Draft<'_> {
        let evidence = LazyValue::new(evidence);
        let anomaly =
            Anomaly { number: 0, at, kind, key, node, client: None, op: None, write: None, evidence };
        Draft { ledger: self, anomaly }
    }

    pub(super) fn log_stale_read(
        &mut self,
        op: OperationId,
        asked: &Asked,
        held: &KeyState,
        staleness: &Staleness,
        at: RunPosition,
        simulation: &Simulation,
    ) {
        let behind = asked.at.at.since(staleness.since);
        let worst = Worst { versions: staleness.versions, behind, at };
        let (by_versions, by_time) = &mut self.stalest_read;
        if by_versions.is_none_or(|known| worst.versions > known.versions) {
            *by_versions = Some(worst);
        }
        if by_time.is_none_or(|known| worst.behind > known.behind) {
            *by_time = Some(worst);
        }
        let missed = staleness.missing.first().and_then(|write| self.record(asked.key, *write));
        let missed = missed.map(|record| (record.accepted, Arc::clone(&record.version), record.coordinator));
        let initial = self.keys[asked.key.index()].initial.clone();
        let initial = initial.filter(|initial| staleness.missing.contains(&initial.id));
        let (names, versions, since) = (simulation.names(), staleness.versions, staleness.since);
        let (client, node, key, asked_at, held) =
            (asked.client, asked.node, asked.key, asked.at.at, held.clone());
        let evidence = move || {
            let before = missed.as_ref().map(|(at, version, coordinator)| Evidence {
                at: *at,
                text: format!(
                    "{} was written at {} and acknowledged at {since}",
                    names.write(version),
                    names.node(*coordinator),
                ),
            });
            let before = before.or_else(|| Some(Evidence::of_initial(&names.write(initial.as_ref()?))));
            let text = format!(
                "{}, who asked {} at {asked_at}, read {}: {} behind",
                names.client(client),
                names.node(node),
                found(key, &held, &names),
                pluralize(versions, "version")
            );
            before.into_iter().chain([Evidence { at, text }]).collect()
        };
        let mut draft = self.log(AnomalyKind::StaleRead, at, asked.key, asked.node, evidence);
        draft.anomaly.write = staleness.missing.first().copied();
        draft.done((Some(asked.client), Some(op)));
    }

    pub(super) fn log_broken_read(
        &mut self,
        (op, asked): (OperationId, &Asked),
        guarantee: SessionGuarantee,
        held: &KeyState,
        missed: &Arc<Version>,
        at: RunPosition,
        simulation: &Simulation,
    ) {
        let (verb, since) = match guarantee {
            SessionGuarantee::MonotonicReads => ("read", self.watch.glimpsed(asked.client, missed.id)),
            SessionGuarantee::ReadYourWrites
            | SessionGuarantee::MonotonicWrites
            | SessionGuarantee::WritesFollowReads => {
                ("written", self.record(missed.key, missed.id).map(|record| record.accepted))
            }
        };
        let (names, held, missed) = (simulation.names(), held.clone(), Arc::clone(missed));
        let (client, node, key, asked_at, write) =
            (asked.client, asked.node, asked.key, asked.at.at, missed.id);
        let evidence = move || {
            let (client, missed) = (names.client(client), names.write(&missed));
            let before = since.map(|at| Evidence { at, text: format!("{client} had {verb} {missed}") });
            let (node, found) = (names.node(node), found(key, &held, &names));
            let text = format!("{client}, who asked {node} at {asked_at}, read {found}, without {missed}");
            before.into_iter().chain([Evidence { at, text }]).collect()
        };
        let mut draft = self.log(AnomalyKind::Broken(guarantee), at, asked.key, asked.node, evidence);
        draft.anomaly.write = Some(write);
        draft.done((Some(asked.client), Some(op)));
    }

    /// The first operation of a client that comes to nothing, since one was answered.
    pub(super) fn watch_availability(
        &mut self,
        op: OperationId,
        asked: &Asked,
        outcome: &OperationOutcome,
        at: RunPosition,
        simulation: &Simulation,
    ) {
        let why = match outcome {
            OperationOutcome::Written(_) | OperationOutcome::Waited { .. } | OperationOutcome::Found(_) => {
                self.watch.unserved.remove(&asked.client);
                return;
            }
            // It was served: by a no, or by a word on whom to ask.
            // Or nobody waited to be served.
            OperationOutcome::ConditionFailed { .. }
            | OperationOutcome::NotFound
            | OperationOutcome::NotPrimary { primary: Some(_) }
            | OperationOutcome::ClientLeft => return,
            OperationOutcome::NotPrimary { primary: None } => "it knows of no primary".to_owned(),
            OperationOutcome::ReadOnly { .. } => "the primary is read-only".to_owned(),
            OperationOutcome::Unavailable { required, alive } => {
                format!("{required} replicas must answer, {alive} are believed up")
            }
            OperationOutcome::NoReplicas { good, required } => {
                format!("{good} of {required} replicas that it needs are good")
            }
            OperationOutcome::Throttled { .. } => {
                "another region is as far behind as the bound allows".to_owned()
            }
            OperationOutcome::CoordinatorDown => "it is down".to_owned(),
            OperationOutcome::NotFresh(guarantee) => {
                format!("it may not, by the client's {}", guarantee.name().replace('_', " "))
            }
            OperationOutcome::TimedOut { received, required } => {
                format!("in time {received} of {required} answered")
            }
            OperationOutcome::CoordinatorCrashed => "it went down on the way".to_owned(),
            OperationOutcome::Disconnected => "it takes the writes no more".to_owned(),
            OperationOutcome::NoCommitPoint { .. } => "the commit point is unknown".to_owned(),
            OperationOutcome::PrimaryUnreachable => "it has lost its primary".to_owned(),
        };
        if !self.watch.unserved.insert(asked.client) {
            return;
        }
        let names = simulation.names();
        let (client, node, key) = (names.client(asked.client), names.node(asked.node), names.key(asked.key));
        let verb = match *asked.act {
            KeyOperation::Read => "read",
            KeyOperation::Write { .. } => "write",
            KeyOperation::Update(_) => "change",
        };
        let told = if outcome.is_refusal() || *asked.act == KeyOperation::Read {
            format!("{node} did not {verb} {key} for {client}: {why}")
        } else {
            format!(
                "{node} could not tell {client} that it had written {key}, which may have happened: {why}"
            )
        };
        let evidence = vec![
            Evidence { at: asked.at, text: format!("{client} asked {node} to {verb} {key}") },
            Evidence { at, text: told },
        ];
        self.log(AnomalyKind::Unavailable, at, asked.key, asked.node, move || evidence.clone())
            .done((Some(asked.client), Some(op)));
    }

    /// A write was taken: by one of several members that take themselves for the primary of one set?
    pub(super) fn watch_primaries(
        &mut self,
        op: OperationId,
        node: NodeId,
        version: &Arc<Version>,
        at: RunPosition,
        simulation: &Simulation,
    ) {
        let Some(group) = simulation.settings().protocol.group_of(node) else { return };
        let leaderships = |member: NodeId| simulation.primaries().any(|primary| primary == member);
        let rivals = group.members.iter().filter(|member| leaderships(**member)).count();
        let of_group = |lead: &Leadership| group.members.contains(&lead.node);
        if rivals < 2 || !leaderships(node) {
            // A sole leader ends all earlier leaderships.
            self.watch.leaderships.retain(|lead| !of_group(lead));
            return;
        }
        let told = {
            let mut nodes: Vec<NodeId> =
                self.watch.leaderships.iter().filter(|lead| of_group(lead)).map(|lead| lead.node).collect();
            nodes.dedup();
            nodes.len() > 1
        };
        let rival = self
            .watch
            .leaderships
            .iter()
            .find(|lead| of_group(lead) && lead.node != node && leaderships(lead.node))
            .cloned();
        if !self.watch.leaderships.iter().any(|lead| lead.node == node) {
            self.watch.leaderships.push(Leadership { node, write: version.without_dependencies(), at });
        }
        let Some(rival) = rival.filter(|_| !told) else { return };
        let names = simulation.names();
        let (here, there) = (names.node(node), names.node(rival.node));
        let evidence = vec![
            Evidence {
                at: rival.at,
                text: format!("{there} took {} as the primary", names.write(&rival.write)),
            },
            Evidence {
                at,
                text: format!(
                    "{here} took {} as the primary, and {there} is primary, too",
                    names.write(version)
                ),
            },
        ];
        let client = self.client_of(op);
        let mut draft = self.log(AnomalyKind::SplitBrain, at, version.key, node, move || evidence.clone());
        draft.anomaly.write = Some(version.id);
        draft.done((client, Some(op)));
    }
}

/// One that is not yet in the log.
struct Draft<'a> {
    ledger: &'a mut Ledger,
    anomaly: Anomaly,
}

impl Draft<'_> {
    fn done(mut self, (client, op): (Option<ClientId>, Option<OperationId>)) {
        (self.anomaly.client, self.anomaly.op) = (client, op);
        self.ledger.anomalies.push(self.anomaly);
    }
}

fn found(key: KeyId, held: &KeyState, names: &DisplayNames) -> String {
    let all: Vec<String> = held.versions().iter().map(|version| names.write(version)).collect();
    if all.is_empty() { format!("nothing of {}", names.key(key)) } else { all.join(" and ") }
}
