//! The views. Each has a file or a folder here: how it is drawn, its own keys, the text that `y` copies, its state. Each also
//! has a row in the [`table`]: name, key and description.
//!
//! ```text
//! table ──▶ View (Tab, palette, --view)     definition ──▶ ViewDefinition, one for each view
//! ```

mod cluster;
mod compare;
mod definition;
mod details;
mod events;
mod join;
mod knobs;
mod matrix;
mod metrics;
mod operations;
mod space_time;
mod states;
mod table;
mod versions;

pub(super) use cluster::cluster_with_partitions;
pub(super) use compare::branch_candidates;
pub(super) use definition::{Dock, ViewDefinition};
pub(super) use space_time::LaneLayout;
pub(super) use states::ViewStates;
pub use table::View;
pub(super) use table::ViewKeyBinding;
use table::each_view;

macro_rules! definitions {
    ($(#[doc = $doc:literal] $view:ident $module:ident $name:literal $(keeps $state:ident)? $(key $key:literal)?,)*) => {
        pub(super) fn definition(view: View) -> &'static ViewDefinition {
            match view {
                $(View::$view => &$module::VIEW,)*
            }
        }
    };
}

each_view!(definitions);
