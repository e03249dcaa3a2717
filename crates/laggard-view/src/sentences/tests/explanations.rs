//! The sentences of explanations that no case prints.

use laggard_explain::sentences::ReplicaBehind;

use super::*;

pub(super) fn findings() -> Vec<String> {
    let findings = [
        ReplicaFinding::NoCopy {
            owners: vec![AMS, LON],
        },
        ReplicaFinding::Complete,
    ];
    findings
        .iter()
        .map(|finding| finding.text(NYC, X, &names()))
        .collect()
}

pub(super) fn repairs() -> Vec<String> {
    let commands = [
        Command::Heal(HealTarget::All),
        Command::Fault(NodeFault::Restart, NYC),
        Command::Repair(Some(NYC)),
        Command::Repair(None),
        Command::Message {
            id: laggard_sim::MessageId(0),
            fault: MessageFault::Deliver,
        },
        Command::SetLink {
            scope: LinkSelector::All,
            change: LinkChange::Loss(Probability::NEVER),
        },
    ];
    let promote = Command::Promote(LON, laggard_sim::action::PromotionMethod::Hand);
    vec![
        repair_text(
            &RepairPlan::Commands(commands[..1].to_vec(), SimDuration::ZERO),
            None,
            None,
            &names(),
        ),
        repair_text(
            &RepairPlan::Commands(commands.to_vec(), SECOND),
            None,
            None,
            &names(),
        ),
        repair_text(
            &RepairPlan::Commands(vec![promote], SECOND),
            None,
            None,
            &names(),
        ),
        FRESH_READ.into(),
        endless_wait_text(
            Some(ReplicaBehind {
                name: "nyc",
                reason: "It lacks jam.".to_owned(),
            }),
            &["`- repair: nyc`".to_owned()],
            Some("anti_entropy"),
        ),
    ]
}

pub(super) fn deliveries() -> Vec<String> {
    let effects = [DeliveryEffect::KeptFor(NYC), DeliveryEffect::Waits];
    effects
        .iter()
        .map(|effect| delivery_text(std::slice::from_ref(effect), X, &names()))
        .collect()
}
