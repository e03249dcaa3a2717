//! The fills of values. A colour means a value, so no two values have the same fill at one time.

use std::collections::BTreeMap;

use laggard_support::text::compact_value;
use ratatui::style::{Color, Modifier, Style};

use super::{
    ThemeKind,
    colour::{MIN_CONTRAST, Rgb},
};

/// The text colour on bright fills.
const INK: Rgb = Rgb(16, 18, 24);

/// A background colour for a value, in true colour and as an index of the 256 palette.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Fill {
    pub(super) rgb: Rgb,
    pub(super) index: u8,
    /// The index for lifelines, if it is chosen. The 256 palette has few muted colours, and the
    /// nearest ones would not differ in lightness.
    pub(super) faded_index: Option<u8>,
}

/// One colour of the palette, on a dark and on a light terminal.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Swatch {
    pub(super) name: &'static str,
    pub(super) dark: Fill,
    pub(super) light: Fill,
}

/// The fills in the order in which values get them. Any two differ in lightness, so that they can be
/// printed in grey. They differ also under protanopia and deuteranopia, as simulated after Machado,
/// Oliveira and Fernandes (2009).
pub(super) static PALETTE: [Swatch; 6] = [
    Swatch {
        name: "blue",
        dark: fill(0x2C_5EE0, 26).fading_to(24),
        light: fill(0x2C_5EE0, 26).fading_to(111),
    },
    Swatch {
        name: "green",
        dark: fill(0x3A_BE84, 36).fading_to(29),
        light: fill(0x3A_BE84, 36).fading_to(115),
    },
    Swatch {
        name: "lilac",
        dark: fill(0xD0_BAFF, 183).fading_to(103),
        light: fill(0xD0_BAFF, 183).fading_to(189),
    },
    Swatch {
        name: "ice",
        dark: fill(0xD8_F4FA, 195).fading_to(109),
        light: fill(0x0A_3838, 23).fading_to(66),
    },
    Swatch {
        name: "plum",
        dark: fill(0x76_2C90, 90).fading_to(53),
        light: fill(0x76_2C90, 53).fading_to(96),
    },
    Swatch {
        name: "red",
        dark: fill(0xE5_484D, 167).fading_to(88),
        light: fill(0xE5_484D, 167).fading_to(174),
    },
];

/// The fill of an absent value, and of values for which no colour is left.
pub(super) static GREY: Swatch = Swatch {
    name: "",
    dark: fill(0x34_3844, 237).fading_to(235),
    light: fill(0xE2_E2E2, 254).fading_to(255),
};

/// The amber of a band that announces trouble. No value has this fill.
pub(super) const ALARM: Fill = fill(0xFF_BE3C, 214);

/// Further colours, each used only for the value that names it. The shades of yellow, orange and
/// gold differ from the amber that marks faults.
pub(super) static NAMED_COLOURS: [Swatch; 29] = [
    swatch("yellow", fill(0xF5_F55A, 227)),
    swatch("orange", fill(0xF0_6E14, 202)),
    swatch("gold", fill(0xC8_AF37, 178)),
    swatch("teal", fill(0x00_7878, 37)),
    swatch("purple", fill(0x8C_14C8, 92)),
    swatch("pink", fill(0xFF_C0CB, 218)),
    swatch("black", fill(0x00_0000, 16)),
    swatch("white", fill(0xFF_FFFF, 231)),
    swatch("gray", fill(0x8C_8C8C, 245)),
    swatch("grey", fill(0x96_9696, 246)),
    swatch("brown", fill(0x7D_4628, 52)),
    swatch("cyan", fill(0x00_FFFF, 51)),
    swatch("aqua", fill(0x3C_F0DC, 86)),
    swatch("magenta", fill(0xFF_00FF, 201)),
    swatch("fuchsia", fill(0xFF_46D2, 206)),
    swatch("lime", fill(0x00_FF00, 46)),
    swatch("maroon", fill(0x80_0000, 88)),
    swatch("navy", fill(0x00_0080, 18)),
    swatch("olive", fill(0x64_6400, 58)),
    swatch("silver", fill(0xC0_C0C0, 250)),
    swatch("violet", fill(0xEE_82EE, 213)),
    swatch("indigo", fill(0x4B_0082, 54)),
    swatch("turquoise", fill(0x40_E0D0, 80)),
    swatch("coral", fill(0xFF_7F50, 209)),
    swatch("salmon", fill(0xFA_8072, 210)),
    swatch("crimson", fill(0xDC_143C, 160)),
    swatch("lavender", fill(0xE6_E6FA, 189)),
    swatch("beige", fill(0xF5_F5DC, 230)),
    swatch("tan", fill(0xD2_B48C, 180)),
];

const fn fill(hex: u32, index: u8) -> Fill {
    let [_, red, green, blue] = hex.to_be_bytes();
    Fill {
        rgb: Rgb(red, green, blue),
        index,
        faded_index: None,
    }
}

const fn swatch(name: &'static str, fill: Fill) -> Swatch {
    Swatch {
        name,
        dark: fill,
        light: fill,
    }
}

impl Fill {
    const fn fading_to(self, index: u8) -> Self {
        Self {
            faded_index: Some(index),
            ..self
        }
    }

    /// Returns this fill in true colour, with the more readable text colour on it.
    pub(super) fn true_style(self) -> Style {
        let text = if takes_ink(self.rgb) { INK } else { Rgb::WHITE };
        // On a fill of middle lightness, neither of the two is enough.
        let text = text.readable_on(self.rgb);
        Style::new().fg(text.into()).bg(self.rgb.into())
    }

    /// Returns this fill in 256 colours, with the more readable text colour on it.
    pub(super) fn indexed_style(self) -> Style {
        let takes_ink = takes_ink(Rgb::of_index(self.index));
        let text = if takes_ink { 16 } else { 231 };
        Style::new()
            .fg(Color::Indexed(text))
            .bg(Color::Indexed(self.index))
    }

    /// Returns the shade of a card's footer in true colour. It is darker than the fill, or lighter
    /// if dark text could not be read on that.
    pub(super) fn footer_style(self) -> Style {
        let darker = |percent| self.rgb.mixed_with(Rgb::BLACK, percent);
        let shade = if !takes_ink(self.rgb) {
            darker(20)
        } else if darker(12).contrast(INK) >= MIN_CONTRAST {
            darker(12)
        } else {
            self.rgb.mixed_with(Rgb::WHITE, 12)
        };
        self.true_style()
            .bg(shade.into())
            .add_modifier(Modifier::BOLD)
    }
}

fn takes_ink(background: Rgb) -> bool {
    background.contrast(INK) > background.contrast(Rgb::WHITE)
}

/// Planned values are searched one by one, so a long script plans only its first ones.
const MAX_PLANNED_VALUES: usize = 64;

/// Which value has which colour. A value keeps its colour until another value needs it.
#[derive(Debug, Clone, Default)]
pub struct ValueColours {
    /// The owner of each colour of the palette.
    owners: [Option<ColourOwner>; PALETTE.len()],
    /// Values that name a colour outside the palette.
    named: Vec<(String, &'static Swatch)>,
    /// Values with the index of the colour that they take whenever it is free.
    planned: BTreeMap<String, usize>,
    /// The value that is highlighted on a terminal without colours.
    newest: Option<String>,
    /// The number of calls of [`Self::assign`].
    round: u64,
}

#[derive(Debug, Clone)]
struct ColourOwner {
    value: String,
    /// The last round in which the value was on the screen.
    last_seen: u64,
}

impl ValueColours {
    /// Returns the colours for values that are known in advance. They take the palette's colours in
    /// turn, so that a value's colour does not depend on which frames were drawn before.
    pub fn planned(values: impl IntoIterator<Item = String>) -> Self {
        let mut planned = Vec::new();
        for value in values {
            if planned.len() < MAX_PLANNED_VALUES && !planned.contains(&value) {
                planned.push(value);
            }
        }
        let mut colours = Self::default();
        colours.assign(planned.iter().cloned());
        let turns = (0..PALETTE.len()).cycle();
        Self {
            planned: planned.into_iter().zip(turns).collect(),
            ..colours
        }
    }

    /// Plans a colour for each value, and gives none out yet. The values of a group are seen together,
    /// so they get different colours as far as there are any. So do those of adjacent groups.
    /// The group `last` changes no colour of the others.
    pub fn planned_in_groups(groups: &[Vec<String>], last: &[String]) -> Self {
        let mut colours = Self::default();
        // For each colour, how many values had been planned when it was last used.
        let mut last_used = [0; PALETTE.len()];
        let mut count = 1;
        // A colour that some value names is given to another one last.
        for value in groups.iter().flatten() {
            if let Some(index) = colours.planned_index(value) {
                last_used[index] = count;
            }
        }
        for group in groups.iter().map(Vec::as_slice).chain([last]) {
            let group = &group[..group.len().min(MAX_PLANNED_VALUES)];
            // The values that have no choice come first.
            let (bound, free): (Vec<_>, Vec<_>) = group
                .iter()
                .partition(|value| colours.planned_index(value).is_some());
            for value in bound.into_iter().chain(free) {
                if find_swatch(&NAMED_COLOURS, value).is_some() {
                    colours.assign([value.clone()]);
                    continue;
                }
                let index = colours.planned_index(value).unwrap_or_else(|| {
                    let oldest = (0..PALETTE.len()).min_by_key(|index| last_used[*index]);
                    let index = oldest.unwrap_or_default();
                    colours.planned.insert(value.clone(), index);
                    index
                });
                count += 1;
                last_used[index] = count;
            }
        }
        colours
    }

    /// Gives each of `values` its planned colour, if no value has that.
    pub fn offer(&mut self, values: impl IntoIterator<Item = String>) {
        for value in values {
            if let Some(index) = self.planned_index(&value)
                && self.swatch_of(&value).is_none()
            {
                let last_seen = 0;
                self.owners[index].get_or_insert(ColourOwner { value, last_seen });
            }
        }
    }

    /// Returns the index of the colour that a value names, or else of the one that is planned for it.
    fn planned_index(&self, value: &str) -> Option<usize> {
        let named = find_swatch(&PALETTE, value);
        let named = named.and_then(|swatch| PALETTE.iter().position(|it| it == swatch));
        named.or_else(|| self.planned.get(value).copied())
    }

    /// Gives colours to `values`, of which the first ones matter most.
    ///
    /// A value without a colour takes the first free one, or else the colour whose value has been
    /// off the screen longest. Values beyond the size of the palette stay or turn grey.
    pub fn assign(&mut self, values: impl IntoIterator<Item = String>) {
        self.round += 1;
        let mut wanted: Vec<String> = Vec::new();
        for value in values {
            if let Some(swatch) = find_swatch(&NAMED_COLOURS, &value) {
                if self.named.iter().all(|(_, taken)| *taken != swatch) {
                    self.named.push((value.clone(), swatch));
                }
                if self.swatch_of(&value) == Some(swatch) {
                    continue;
                }
            }
            if wanted.len() < PALETTE.len() && !wanted.contains(&value) {
                wanted.push(value);
            }
        }
        for owner in self.owners.iter_mut().flatten() {
            if wanted.contains(&owner.value) {
                owner.last_seen = self.round;
            }
        }
        for value in &wanted {
            self.claim_own_colour(value);
        }
        for value in wanted {
            if self.swatch_of(&value).is_none() {
                self.take_free_colour(value);
            }
        }
    }

    /// Returns each value that has a colour, shortened as on a phone, with that colour for CSS.
    pub fn css_colours(&self, theme: ThemeKind) -> Vec<(String, String)> {
        let owners = self.owners.iter().zip(&PALETTE);
        let owned = owners.filter_map(|(owner, swatch)| Some((&owner.as_ref()?.value, swatch)));
        let named = self.named.iter().map(|(value, swatch)| (value, *swatch));
        let mut colours = Vec::new();
        for (value, swatch) in owned.chain(named) {
            let fill = if theme == ThemeKind::Light {
                swatch.light
            } else {
                swatch.dark
            };
            let Rgb(red, green, blue) = fill.rgb;
            let colour = format!("#{red:02x}{green:02x}{blue:02x}");
            colours.push((compact_value(value).into_owned(), colour));
        }
        colours
    }

    /// Returns true unless `value` is grey.
    pub fn has_colour(&self, value: &str) -> bool {
        self.swatch_of(value).is_some()
    }

    /// Marks the value that stands out on terminals without colours.
    pub fn set_newest(&mut self, value: Option<String>) {
        self.newest = value;
    }

    /// Returns the colours outside the palette that values have, in the order of their first use.
    pub(super) fn named_swatches(&self) -> impl Iterator<Item = &'static Swatch> {
        self.named.iter().map(|(_, swatch)| *swatch)
    }

    pub(super) fn is_newest(&self, value: &str) -> bool {
        self.newest.as_deref() == Some(value)
    }

    /// Returns the colour of a value; `None` if it is grey.
    pub(super) fn swatch_of(&self, value: &str) -> Option<&'static Swatch> {
        for (owner, swatch) in self.owners.iter().zip(&PALETTE) {
            if owner.as_ref().is_some_and(|owner| owner.value == value) {
                return Some(swatch);
            }
        }
        let named = self.named.iter().find(|(owner, _)| owner == value);
        named.map(|(_, swatch)| *swatch)
    }

    /// Returns the index of a value's pattern, or `None` if the value is grey. Each colour of the
    /// palette has a pattern, and other colours borrow those that are not in use.
    pub(super) fn pattern_of(&self, value: &str) -> Option<usize> {
        let swatch = self.swatch_of(value)?;
        if let Some(index) = PALETTE.iter().position(|known| known == swatch) {
            return Some(index);
        }
        let turn = self.named_swatches().position(|named| named == swatch)?;
        let indices = (0..PALETTE.len()).rev();
        let mut free = indices.filter(|index| self.owners[*index].is_none());
        Some(free.nth(turn).unwrap_or(turn % PALETTE.len()))
    }

    /// Gives a value that names a colour, such as "red", that colour, unless another visible value
    /// with that name, such as "Red", already has it.
    fn claim_own_colour(&mut self, value: &str) {
        let Some(index) = PALETTE
            .iter()
            .position(|swatch| names_colour(value, swatch))
        else {
            return;
        };
        let is_taken = self.owners[index].as_ref().is_some_and(|owner| {
            owner.last_seen == self.round && names_colour(&owner.value, &PALETTE[index])
        });
        if is_taken {
            return;
        }
        for owner in &mut self.owners {
            owner.take_if(|owner| owner.value == value);
        }
        self.owners[index] = Some(ColourOwner {
            value: value.to_owned(),
            last_seen: self.round,
        });
    }

    fn take_free_colour(&mut self, value: String) {
        let last_seen =
            |owner: &Option<ColourOwner>| owner.as_ref().map_or(0, |owner| owner.last_seen);
        let planned = self
            .planned_index(&value)
            .filter(|index| last_seen(&self.owners[*index]) < self.round);
        let oldest = (0..PALETTE.len()).min_by_key(|index| last_seen(&self.owners[*index]));
        if let Some(index) = planned.or(oldest) {
            self.owners[index] = Some(ColourOwner {
                value,
                last_seen: self.round,
            });
        }
    }
}

fn find_swatch(swatches: &'static [Swatch], value: &str) -> Option<&'static Swatch> {
    let text = compact_value(value);
    let word = text.trim();
    swatches
        .iter()
        .find(|swatch| swatch.name.eq_ignore_ascii_case(word))
}

fn names_colour(value: &str, swatch: &Swatch) -> bool {
    swatch
        .name
        .eq_ignore_ascii_case(compact_value(value).trim())
}
