//! The only list of all views, in the order of `Tab`: description, name, state and key.

use crate::{
    base::choices,
    system::events::KeyCode,
    tui::registry::{KeyChord, KeymapLayer},
};

/// `/// Description` above `Variant module "name" keeps TypeOfItsState key 'k',`. State and key are optional.
macro_rules! each_view {
    ($make:ident) => {
        $make! {
            /// The value of each replica, and messages in flight
            Cluster cluster "cluster",
            /// Lanes and messages over time
            SpaceTime space_time "space-time" keeps SpaceTimeViewState,
            /// What happened, newest first
            Events events "events",
            /// Every read and write
            Operations operations "operations" keeps OperationsViewState,
            /// Plots: how long it took, how stale it was
            Metrics metrics "metrics",
            /// Everything about the selected replica
            Details details "details",
            /// Which value each replica showed, from when until when
            Versions versions "versions" key 'H',
            /// The version vectors of all replicas: the writes that each has seen
            Matrix matrix "matrix" key 'M',
            /// Settings that can be changed live
            Knobs knobs "knobs" keeps KnobsViewState,
            /// How a class joins by phone, and its participants
            Join join "join" keeps JoinViewState key 'J',
            /// Two runs side by side
            Compare compare "side by side" keeps CompareViewState,
        }
    };
}
pub(super) use each_view;

/// A view with its name, its description, and its keys in each layer.
pub(crate) type ViewKeyBinding = (
    View,
    &'static str,
    &'static str,
    &'static [(&'static [KeymapLayer], &'static [KeyChord])],
);

macro_rules! names {
    ($(#[doc = $doc:literal] $view:ident $module:ident $name:literal $(keeps $state:ident)? $(key $key:literal)?,)*) => {
        choices! {
            /// In the order of `Tab`. A narrow terminal shows only the current view. Its own keys act on every terminal.
            #[derive(Default)]
            pub enum View { #[default] $(#[doc = $doc] $view $name,)* }
        }

        impl View {
            /// The description in one line.
            pub fn doc(self) -> &'static str {
                match self {
                    $(Self::$view => $doc.trim_ascii(),)*
                }
            }

            /// The views with a key, for the registry.
            pub(crate) const KEYS: &'static [ViewKeyBinding] = &[$($((
                Self::$view,
                $name,
                concat!($doc, ".").trim_ascii(),
                &[(&[KeymapLayer::Main, KeymapLayer::Question], &[KeyChord::Key(KeyCode::Char($key))])],
            ),)?)*];
        }
    };
}

each_view!(names);
