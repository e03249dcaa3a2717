//! Enums whose variants have a name and an order, such as the options that a key goes through.

/// `/// What it is` above `Variant "name",`. An enum without names gets only `ALL`.
#[macro_export]
macro_rules! choices {
    ($(#[$about:meta])* pub enum $choice:ident { $($(#[$of:meta])* $variant:ident,)* }) => {
        $(#[$about])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum $choice { $($(#[$of])* $variant,)* }

        impl $choice {
            /// All of them, in their order.
            pub const ALL: [Self; [$(Self::$variant),*].len()] = [$(Self::$variant),*];
        }
    };
    ($(#[$about:meta])* pub enum $choice:ident { $($(#[$of:meta])* $variant:ident $name:literal,)* }) => {
        choices! { $(#[$about])* pub enum $choice { $($(#[$of])* $variant,)* } }

        impl $choice {
            pub fn name(self) -> &'static str {
                match self { $(Self::$variant => $name,)* }
            }

            /// The first follows the last.
            #[must_use]
            pub fn next(self) -> Self {
                Self::ALL[(self as usize + 1) % Self::ALL.len()]
            }
        }
    };
}
pub use choices;
