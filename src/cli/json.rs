//! `run --json`: one object a line. First the header, then every fact in order, then the verdicts and the
//! totals. Keys are sorted and times are whole nanoseconds, so that the same run gives the same bytes.

use std::sync::Arc;

use laggard_lab::{
    export,
    sentences::{config_text, outcome_name},
};
use laggard_run::{
    RunReport, Timeline,
    check::{ConsistencyChecker, PropertyVerdict, Verdict},
};
use laggard_sim::{
    DropReason, EventKind, Fact, KeyId, NodeId, OperationOutcome, Seed, WriteId,
    action::{AdminOrder, Command, KeyOperation, MessageFault},
    data,
    data::{CausalOrder, CrdtUpdate, Version},
    protocol::{
        CoordinatorAction, Liveness,
        primary::{ReplicationEvent, Resync},
        sql::SqlEvent,
    },
    scenario::Scenario,
};
use serde_json::{Value, json};

use super::{long_run::with_progress_message, output::print};

pub(super) fn run(scenario: &Arc<Scenario>, seed: Seed) -> u8 {
    let replicas: Vec<&str> = scenario
        .replicas
        .iter()
        .map(|replica| &*replica.name)
        .collect();
    let clients: Vec<&str> = scenario
        .clients
        .iter()
        .map(|client| &*client.name)
        .collect();
    let header = json!({
        "schema": "laggard-run/2", "laggard": env!("CARGO_PKG_VERSION"), "title": scenario.title, "seed": seed.0,
        "replicas": replicas, "clients": clients,
    });
    print(&format!("{header}\n"));
    let print_fact = |timeline: &Timeline, fact: &Fact| {
        let moment = json!({"step": fact.at.step, "at_ns": fact.at.at.0});
        print(&format!("{}\n", merged(fact_json(timeline, fact), moment)));
    };
    let report = with_progress_message(&scenario.title, scenario, || {
        laggard_lab::run(scenario, seed, print_fact)
    });
    for finding in &report.findings {
        let (verdict, evidence) = finding.verdict.name_and_evidence();
        let why = match &finding.verdict {
            Verdict::Holds => Value::Null,
            Verdict::Violated(_) => evidence
                .iter()
                .map(|e| e.text.clone())
                .collect::<Vec<_>>()
                .into(),
            Verdict::Unknown(why) => why.clone().into(),
        };
        let line = json!({"finding": finding.what.to_string(), "line": finding.line, "verdict": verdict, "why": why});
        print(&format!("{line}\n"));
    }
    for judged in verdicts(&report) {
        print(&format!("{judged}\n"));
    }
    print(&format!("{}\n", totals(&report)));
    report.exit_code()
}

/// The verdicts that the screen lists at the end of the run, with their evidence.
fn verdicts(report: &RunReport) -> Vec<Value> {
    let timeline = &report.timeline;
    let simulation = timeline.simulation();
    let ledger = timeline.ledger();
    let history = (timeline.history(), timeline.generation());
    let line = |judged: PropertyVerdict| {
        let (verdict, evidence) = judged.verdict.name_and_evidence();
        let evidence = evidence
            .iter()
            .map(|it| json!({"step": it.at.step, "at_ns": it.at.at.0, "text": it.text}));
        json!({"judged": judged.subject.name(simulation.keys()), "verdict": verdict, "says": judged.says,
               "evidence": evidence.collect::<Value>()})
    };
    ConsistencyChecker::default()
        .verdicts(history, ledger, simulation)
        .into_iter()
        .map(line)
        .collect()
}

fn totals(report: &RunReport) -> Value {
    let simulation = report.timeline.simulation();
    let ledger = report.timeline.ledger();
    let name = |node: &NodeId| &*simulation.scenario().replicas[node.index()].name;
    let sides = ledger.sides().map(|side| {
        let replicas: Vec<&str> = side.replicas.iter().map(name).collect();
        json!({"replicas": replicas, "answered": side.answered, "of": side.total})
    });
    let (answered, all) = ledger.availability();
    let tally = ledger.tally;
    let write_outcomes = ledger.write_outcomes(simulation);
    let mut times: Vec<u64> = ledger.times_to_consistency().map(|span| span.0).collect();
    times.sort_unstable();
    json!({
        "end_ns": simulation.position().at.0, "steps": simulation.position().step,
        "converged": simulation.converged(), "settled": simulation.settled(),
        "reads": tally.reads, "stale_reads": tally.stale_reads, "writes": tally.writes,
        "refused": tally.refused, "timed_out": tally.timed_out,
        "availability": {"answered": answered, "of": all, "sides": sides.collect::<Value>()},
        "lost_writes": ledger.lost_writes(simulation),
        "acknowledged": {"visible": write_outcomes.visible, "superseded": write_outcomes.superseded, "overwritten": write_outcomes.overwritten,
                         "stranded": write_outcomes.stranded, "rolled_back": write_outcomes.rolled_back, "lost": write_outcomes.lost,
                         "unfollowed": write_outcomes.unfollowed},
        "messages": {"sent": tally.sent, "delivered": tally.delivered, "lost": tally.lost,
                     "partitioned": tally.partition, "down": tally.down},
        "times_to_consistency_ns": times,
        "exit": report.exit_code(),
    })
}

#[expect(clippy::too_many_lines, reason = "one arm for each kind of fact")]
fn fact_json(timeline: &Timeline, fact: &Fact) -> Value {
    let names = timeline.simulation().names();
    let replica = |node: &NodeId| names.node(*node);
    let key_name = |key: &KeyId| names.key(*key);
    let id = |write: &WriteId| write.to_string();
    let actor = |actor: NodeId| names.scenario().actor_name(actor);
    let replaced = |(write, relation): (WriteId, CausalOrder)| json!({"write": id(&write), "relation": relation.to_string()});
    match &fact.kind {
        EventKind::Asked {
            op,
            client,
            node,
            key,
            level,
            required,
            action,
        } => {
            let (kind, value) = match &**action {
                KeyOperation::Read => ("read", Value::Null),
                KeyOperation::Write { value, .. } => ("write", value_json(value)),
                KeyOperation::Update(update) => (update.verb(), update_argument(update)),
            };
            json!({
                "fact": "asked", "op": op.0, "client": names.client(*client), "at": replica(node), "key": key_name(key),
                "level": level.to_string(), "required": required, "kind": kind, "value": value,
            })
        }
        EventKind::Accepted { op, node, version } => {
            let context: Value = version
                .context
                .entries()
                .map(|(n, count)| (actor(n), Value::from(count)))
                .collect();
            json!({
                "fact": "accepted", "op": op.0, "at": replica(node), "write": id(&version.id),
                "key": key_name(&version.key), "value": value_json(&version.value), "context": context,
                "stamp_ns": version.stamp.time, "stamp_count": version.stamp.count,
                "dot": {"node": actor(version.dot.node), "counter": version.dot.counter},
            })
        }
        EventKind::Sent {
            message,
            from,
            to,
            kind,
            carries,
            arrives,
            op,
        } => json!({
            "fact": "sent", "message": message.0, "from": replica(from), "to": replica(to), "kind": kind.name(),
            "carries": carries.as_ref().map(id), "arrives_ns": arrives.0, "op": op.map(|op| op.0),
        }),
        EventKind::Delivered {
            message,
            from,
            to,
            kind,
            carries,
            ..
        } => json!({
            "fact": "delivered", "message": message.0, "from": replica(from), "to": replica(to), "kind": kind.name(),
            "carries": carries.as_ref().map(id),
        }),
        EventKind::Queued { message, to } => {
            json!({"fact": "queued", "message": message.0, "to": replica(to)})
        }
        EventKind::Dropped {
            message,
            from,
            to,
            kind,
            carries,
            reason,
        } => json!({
            "fact": "died", "message": message.0, "from": replica(from), "to": replica(to), "kind": kind.name(),
            "carries": carries.as_ref().map(id), "why": drop_reason(*reason),
        }),
        EventKind::Stored {
            node,
            key,
            write,
            over,
            ..
        } => json!({
            "fact": "stored", "at": replica(node), "key": key_name(key), "write": id(write), "over": over.map(replaced),
        }),
        EventKind::Rejected {
            node,
            key,
            write,
            winner,
            relation,
        } => json!({
            "fact": "kept", "at": replica(node), "key": key_name(key), "write": id(write), "winner": id(winner),
            "relation": relation.to_string(),
        }),
        EventKind::HeldBack {
            node,
            key,
            write,
            waits_for,
        } => json!({
            "fact": "held_back", "at": replica(node), "key": key_name(key), "write": id(write),
            "waits_for": id(waits_for),
        }),
        EventKind::Redirected {
            op,
            from,
            to,
            guarantee,
        } => json!({
            "fact": "redirected", "op": op.0, "from": replica(from), "to": replica(to), "guarantee": guarantee,
        }),
        EventKind::Deferred {
            op,
            node,
            guarantee,
        } => {
            json!({"fact": "waits", "op": op.0, "at": replica(node), "guarantee": guarantee})
        }
        EventKind::SessionMoved { client, from, to } => json!({
            "fact": "rebound", "client": names.client(*client), "from": replica(from), "to": replica(to),
        }),
        EventKind::Answered { op, outcome } => merged(
            outcome_json(outcome),
            json!({"fact": "answered", "op": op.0}),
        ),
        EventKind::CoordinatorActed {
            op,
            node,
            key,
            effort,
        } => {
            let (fact, details) = match effort {
                CoordinatorAction::Forwarded { to } => ("forwarded", json!({"to": replica(to)})),
                CoordinatorAction::DigestsDiffered => ("digests_differed", json!({})),
                CoordinatorAction::Speculated { to } => ("speculated", json!({"to": replica(to)})),
                CoordinatorAction::Repaired { to, write } => {
                    ("repaired", json!({"to": replica(to), "write": id(write)}))
                }
                CoordinatorAction::StoodIn { node, instead_of } => (
                    "stood_in",
                    json!({"by": replica(node), "for": replica(instead_of)}),
                ),
            };
            merged(
                details,
                json!({"fact": fact, "op": op.0, "at": replica(node), "key": key_name(key)}),
            )
        }
        EventKind::Discarded {
            node,
            key,
            write,
            why,
            instead,
            ..
        } => json!({
            "fact": "discarded", "at": replica(node), "key": key_name(key), "write": id(write),
            "why": why, "instead": instead.as_ref().map(id),
        }),
        EventKind::Replication { node, news } => merged(
            replication_event(*news, replica),
            json!({"at": replica(node)}),
        ),
        EventKind::HintStored {
            holder,
            target,
            key,
            write,
            over,
        } => json!({
            "fact": "hinted", "at": replica(holder), "for": replica(target), "key": key_name(key), "write": id(write),
            "over": over.map(replaced),
        }),
        EventKind::HintDelivered {
            holder,
            target,
            key,
            write,
        } => json!({
            "fact": "handed_back", "at": replica(holder), "for": replica(target), "key": key_name(key),
            "write": id(write),
        }),
        EventKind::HintExpired {
            holder,
            target,
            key,
            write,
        } => json!({
            "fact": "hint_expired", "at": replica(holder), "for": replica(target), "key": key_name(key),
            "write": id(write),
        }),
        EventKind::LivenessChanged { by, about, belief } => {
            let belief = if *belief == Liveness::Up {
                "up"
            } else {
                "down"
            };
            json!({"fact": "believes", "at": replica(by), "about": replica(about), "belief": belief})
        }
        EventKind::Purged { node, key, write } => {
            json!({"fact": "purged", "at": replica(node), "key": key_name(key), "write": id(write)})
        }
        EventKind::PartitionStarted { id } => {
            json!({"fact": "partition_started", "partition": id.0})
        }
        EventKind::PartitionHealed { id, dropped } => {
            json!({"fact": "partition_healed", "partition": id.0, "killed": dropped})
        }
        EventKind::NodeFault { node, fault, count } => {
            let mut line = json!({"fact": fault.info().fact, "at": replica(node)});
            if let Some(counts) = fault.info().count_key {
                line[counts] = (*count).into();
            }
            line
        }
        EventKind::MessageFault {
            message,
            from,
            to,
            fault,
        } => {
            let (fault, delay) = match fault {
                MessageFault::Deliver => ("deliver", None),
                MessageFault::Drop => ("drop", None),
                MessageFault::Duplicate => ("duplicate", None),
                MessageFault::Delay(span) => ("delay", Some(span.0)),
                MessageFault::Hold => ("hold", None),
            };
            json!({
                "fact": "message_fault", "message": message.0, "from": replica(from), "to": replica(to),
                "fault": fault, "delay_ns": delay,
            })
        }
        EventKind::ConfigChanged(command) => match &**command {
            Command::Join(newcomer) => {
                json!({"fact": "joined", "client": &*newcomer.name, "at": replica(&newcomer.node)})
            }
            Command::Leave(client) => json!({"fact": "left", "client": names.client(*client)}),
            command => json!({"fact": "turned", "command": config_text(command, &names)}),
        },
    }
}

fn drop_reason(reason: DropReason) -> Value {
    match reason {
        DropReason::Lost => json!("lost"),
        DropReason::Partition(id) => json!({"partition": id.0}),
        DropReason::Down => json!("down"),
        DropReason::InboxFull => json!("full"),
        DropReason::Expired => json!("expired"),
    }
}

fn outcome_json(outcome: &OperationOutcome) -> Value {
    let version =
        |it: &Arc<Version>| json!({"write": it.id.to_string(), "value": value_json(&it.value)});
    let mut line = export::answer_details(outcome);
    line["outcome"] = outcome_name(outcome).into();
    match outcome {
        OperationOutcome::Written(write) | OperationOutcome::Waited { write, .. } => {
            line["write"] = write.to_string().into();
        }
        OperationOutcome::Found(held) => {
            line["versions"] = held.versions().iter().map(version).collect();
        }
        _ => {}
    }
    line
}

fn value_json(value: &data::Value) -> Value {
    match value {
        data::Value::Update(update) => json!({update.verb(): update_argument(update)}),
        plain => export::value_json(plain),
    }
}

/// The amount or the element of an update.
fn update_argument(update: &CrdtUpdate) -> Value {
    match update {
        CrdtUpdate::Increment(amount) | CrdtUpdate::Decrement(amount) => (*amount).into(),
        CrdtUpdate::Add(element) | CrdtUpdate::Remove(element) => value_json(element),
    }
}

/// A replication event as JSON; `name` gives the name of a replica.
fn replication_event<'a>(event: ReplicationEvent, name: impl Fn(&NodeId) -> &'a str) -> Value {
    match event {
        ReplicationEvent::BecamePrimary {
            term,
            replid,
            offset,
            how,
        } => {
            json!({"fact": "became_primary", "term": term, "replid": replid.to_string(), "offset": offset, "how": how})
        }
        ReplicationEvent::BecameReplica { of, term } => {
            json!({"fact": "became_replica", "of": of.as_ref().map(name), "term": term})
        }
        ReplicationEvent::Resynced {
            from,
            how,
            replid,
            offset,
        } => {
            let (how, missed) = resync(how);
            json!({"fact": "resynced", "from": name(&from), "how": how, "missed": missed,
                   "replid": replid.to_string(), "offset": offset})
        }
        ReplicationEvent::RegionResynced { from, how, offset } => {
            let (how, missed) = resync(how);
            json!({"fact": "region_resynced", "from": name(&from), "how": how, "missed": missed, "offset": offset})
        }
        ReplicationEvent::Suspected { node } => {
            json!({"fact": "suspected", "replica": name(&node)})
        }
        ReplicationEvent::Trusted { node } => json!({"fact": "trusted", "replica": name(&node)}),
        ReplicationEvent::AgreedDown { node, agreeing } => {
            json!({"fact": "agreed_down", "replica": name(&node), "agreeing": agreeing})
        }
        ReplicationEvent::Authorised { term, votes } => {
            json!({"fact": "authorised", "term": term, "votes": votes})
        }
        ReplicationEvent::NoCandidate { term } => json!({"fact": "no_candidate", "term": term}),
        ReplicationEvent::StartedFullResync { replica, duration } => {
            json!({"fact": "full_resync_started", "replica": name(&replica), "duration_ns": duration.0})
        }
        ReplicationEvent::StartedElection { term } => json!({"fact": "stood", "term": term}),
        ReplicationEvent::Saved { offset } => json!({"fact": "saved", "offset": offset}),
        ReplicationEvent::Sql(event) => merged(
            sql_fields(event, name),
            json!({"fact": format!("sql_{}", event.name())}),
        ),
    }
}

fn sql_fields<'a>(event: SqlEvent, name: impl Fn(&NodeId) -> &'a str) -> Value {
    use SqlEvent as Event;
    match event {
        Event::Ordered(AdminOrder {
            task,
            primary,
            duration,
        }) => {
            json!({"task": task, "primary": primary.as_ref().map(name), "duration_ns": duration.map(|it| it.0)})
        }
        Event::Promoted { timeline } => json!({"timeline": timeline}),
        Event::Connected { primary, missed } => {
            json!({"primary": name(&primary), "missed": missed})
        }
        Event::Repointed { primary }
        | Event::TimedOut { primary }
        | Event::Disconnected { primary } => {
            json!({"primary": name(&primary)})
        }
        Event::DroppedStandby { standby } | Event::SwitchoverRefused { candidate: standby } => {
            json!({"replica": name(&standby)})
        }
        Event::Received { write } | Event::CommitCancelled { write } => {
            json!({"write": write.to_string()})
        }
        Event::Failed(fault) => json!({"why": fault}),
        Event::Demoted(cause) => json!({"why": cause}),
        Event::Rewound { from } | Event::Copied { from } => json!({"from": name(&from)}),
        Event::ChoseStandbys { first, count } => {
            json!({"first": first.as_ref().map(name), "count": count})
        }
        Event::Offered(pool) | Event::Withdrawn(pool) => json!({"pool": pool}),
        _ => json!({}),
    }
}

/// The kind of resync, and how much the replica had missed, if that is known.
fn resync(how: Resync) -> (&'static str, Option<u64>) {
    match how {
        Resync::Partial { missed } => ("partial", Some(missed)),
        Resync::Full => ("full", None),
    }
}

/// An object with the fields of both.
fn merged(mut object: Value, more: Value) -> Value {
    if let (Value::Object(fields), Value::Object(more)) = (&mut object, more) {
        fields.extend(more);
    }
    object
}
