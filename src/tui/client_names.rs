//! The names of the clients that the screen adds to a run.

use laggard_sim::{ClientId, Simulation};

/// Each name begins with another letter.
const NAMES: [&str; 26] = [
    "ann", "ben", "cleo", "dev", "eve", "finn", "gia", "hugo", "ida", "jon", "kim", "leo", "mia",
    "ned", "ola", "pia", "quinn", "rosa", "sam", "tom", "uma", "vic", "wen", "xia", "yan", "zoe",
];

/// Returns the names that nothing in the run or its script has. A name whose first letter another
/// client has is skipped, because the two would be easy to confuse.
pub(super) fn free_names(simulation: &Simulation) -> impl Iterator<Item = String> {
    let scripted = (0..).map_while(|index| simulation.scenario().client(ClientId::at(index)));
    let joined = simulation.clients().iter().map(|client| &client.name);
    let clients: Vec<String> = joined
        .chain(scripted.map(|client| &client.name))
        .map(|name| name.to_lowercase())
        .collect();

    let numbered = (1..=u16::MAX).map(|number| format!("guest{number}"));
    NAMES
        .into_iter()
        .map(str::to_owned)
        .chain(numbered)
        .filter(move |name| !names_replica_or_zone(name, simulation))
        .filter(move |name| !clients.iter().any(|client| is_similar(name, client)))
}

/// Returns true if `name` is the name of `client`, or one of [`NAMES`] with the same first letter.
fn is_similar(name: &str, client: &str) -> bool {
    let shares_initial = NAMES.contains(&name) && client.get(..1) == name.get(..1);
    client == name || shares_initial
}

fn names_replica_or_zone(name: &str, simulation: &Simulation) -> bool {
    simulation
        .replicas()
        .iter()
        .any(|replica| *replica.name == *name || replica.zone.as_deref() == Some(name))
}
