//! Compares the commands that change settings.

use std::mem::discriminant;

use laggard_sim::{
    action::{Command, SettingChange},
    net::LinkSelector,
};

/// Returns true if two commands change the same setting.
pub fn is_replaced_by(earlier: &Command, later: &Command) -> bool {
    use SettingChange::{Apply, Protocol};
    match (earlier, later) {
        (Command::Set(Protocol(one)), Command::Set(Protocol(other))) => {
            discriminant(one) == discriminant(other)
        }
        (Command::Set(Apply { standby: one, .. }), Command::Set(Apply { standby, .. })) => {
            standby.is_none() || one == standby
        }
        (Command::Set(one), Command::Set(other)) => discriminant(one) == discriminant(other),
        (
            Command::SetLink {
                scope: links,
                change: one,
            },
            Command::SetLink { scope, change },
        ) => {
            let covers = *scope == LinkSelector::All || scope == links;
            covers && discriminant(one) == discriminant(change)
        }
        (Command::Skew { node: one, .. }, Command::Skew { node, .. }) => one == node,
        _ => false,
    }
}
