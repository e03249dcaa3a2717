//! Laws of the grid, the stack and the picture with a cache.

use laggard_sim::{CacheId, cache::CacheMessageKind, data::KeyState};
use laggard_view::{Highlight, TraceSide, TraceTarget};
use laggard_widgets::drawn::DrawnItem;
use ratatui::{
    layout::{Position, Rect},
    style::Color,
};

use super::walk::{Law, LawResult, Moment, require};

pub(super) const LAWS: &[Law] = &[
    Law::when(
        "a card shows its version",
        |it| {
            // A counter or a set has no version, and one of several keys has it only if there is room.
            let is_plain = !it.snapshot.view.settings.is_crdt(it.snapshot.focus.key);
            it.shows_cluster()
                && !it.hides_verdicts()
                && is_plain
                && it.frame.network.keys.len() <= 1
        },
        Moment::hides_no_version,
    ),
    Law::when(
        "the band of a stale hit lies on its cache",
        |it| it.shows_cache() && it.band_of_hit().is_some(),
        Moment::has_the_band_on_the_cache,
    )
    .at_least(2),
    Law::when(
        "each of several caches is a card that stays in its place",
        |it| it.shows_cache() && it.snapshot.shows_several_caches() && !it.hides_verdicts(),
        Moment::shows_each_cache_in_its_place,
    ),
    Law::when(
        "only its own steps lead to the card of a cache",
        |it| it.has_new_state() && it.snapshot.shows_several_caches(),
        Moment::leads_only_own_steps_to_the_card,
    ),
];

impl Moment {
    /// Returns true if a cache is drawn in a window that has room for its steps.
    fn shows_cache(&self) -> bool {
        self.shows_cluster() && self.snapshot.has_cache() && self.is_at_least(80, 24)
    }

    /// Returns the first place of `text`, which has a column for each character.
    fn find(&self, text: &str) -> Option<Position> {
        self.body().rows().find_map(|row| {
            let line = self.text_of(row);
            let column = line.split_once(text)?.0.chars().count();
            Some(Position::new(row.x + u16::try_from(column).ok()?, row.y))
        })
    }

    /// The cards stand in one row, in the order of the caches, and each tells its own entry.
    fn shows_each_cache_in_its_place(&self) -> LawResult {
        let snapshot = &self.snapshot;
        let simulation = snapshot.run().simulation();
        let key = snapshot.focus.key;
        let mut previous: Option<Rect> = None;
        for cache in snapshot.drawn_caches() {
            let area = self.cache_area(cache)?;
            let is_next = previous.is_none_or(|left| left.y == area.y && left.x < area.x);
            require(is_next, || format!("{cache:?} is out of its place"))?;
            previous = Some(area);
            let words = self.text_of(area);
            let is_down = snapshot.view.is_cache_down(cache);
            require(words.contains("DOWN") == is_down, || {
                format!("{cache:?} is drawn as {words:?}")
            })?;
            // With several keys, a card has a row for each, and little room for remarks.
            if snapshot.shown_keys().len() > 1 {
                continue;
            }
            let held = simulation.cached(cache, key);
            let staleness =
                held.and_then(|held| snapshot.run().ledger().staleness(key, held, simulation));
            let has_version = match held.map(KeyState::versions) {
                Some([version]) if !snapshot.view.settings.is_crdt(key) => ["v", "version "]
                    .iter()
                    .any(|word| words.contains(&format!("{word}{} ", version.number))),
                _ => true,
            };
            let is_right = has_version && words.contains("behind") == staleness.is_some();
            require(is_right, || format!("{cache:?} is drawn as {words:?}"))?;
        }
        Ok(())
    }

    /// A writer's step leads to the card only if the write has sent that cache something.
    fn leads_only_own_steps_to_the_card(&self) -> LawResult {
        let snapshot = &self.snapshot;
        let steps = snapshot.cache_trace().into_iter();
        for step in
            steps.filter(|step| step.side == TraceSide::Writer && step.target == TraceTarget::Cache)
        {
            let events = snapshot
                .run()
                .ledger()
                .cache_steps()
                .map(|past| &past.event);
            let messages = snapshot.view.cache_messages().iter();
            let mut sent = events
                .filter_map(|event| Some((event.op, event.cache, event.kind.message()?)))
                .chain(messages.map(|message| (message.op, message.cache, message.kind)));
            let is_own = sent.any(|(op, cache, kind)| {
                (op, cache) == (step.op, step.cache)
                    && step.is_broadcast == (kind == CacheMessageKind::Broadcast)
            });
            require(is_own, || format!("step {} went elsewhere", step.number))?;
        }
        Ok(())
    }

    /// Each running replica with one value shows its version, whatever else its card shows.
    fn hides_no_version(&self) -> LawResult {
        let snapshot = &self.snapshot;
        for (node, card) in self.drawn_cards() {
            let held = self.shown_state(node, snapshot.focus.key);
            if let [version] = held.versions()
                && snapshot.view.is_up(node)
                && snapshot
                    .run()
                    .simulation()
                    .is_owner(node, snapshot.focus.key)
                && card.width > 5
            {
                // The bar of a copy in flight fills the blanks of that row.
                let text = self.text_of(card).replace('▃', " ");
                let forms = ["v", "version "].map(|word| format!("{word}{}", version.number));
                // On a narrow tile, marks matter more.
                let is_clipped = card.width < 10 && text.contains('…');
                let is_shown = is_clipped || forms.iter().any(|form| text.contains(form));
                require(is_shown, || format!("{node} lacks its version"))?;
            }
        }
        Ok(())
    }

    /// Returns the cache that has answered a read, and the band with the verdict on that read.
    fn band_of_hit(&self) -> Option<(CacheId, Rect)> {
        self.frame
            .drawn
            .items
            .iter()
            .find_map(|DrawnItem { item, area, .. }| {
                let Highlight::Verdict(op) = *item else {
                    return None;
                };
                let hit = self.snapshot.operations.operation(op)?.cached?;
                let is_ribbon = self
                    .frame
                    .ribbons
                    .as_ref()
                    .is_some_and(|it| it.area.intersects(*area));
                (!is_ribbon).then_some((hit.cache, *area))
            })
    }

    fn has_the_band_on_the_cache(&self) -> LawResult {
        let (cache, band) = self.band_of_hit().ok_or("no band")?;
        let card = self.cache_area(cache)?;
        let is_in_column = (card.left()..card.right()).contains(&band.x);
        let is_on_replica = self.drawn_cards().any(|(_, card)| card.intersects(band));
        require(is_in_column && !is_on_replica, || {
            format!("the band is at {band}")
        })
    }

    /// Returns the card of the cache, with its title and with a column on each side.
    fn cache_area(&self, cache: CacheId) -> Result<Rect, &str> {
        let name = self
            .find(&self.snapshot.cache_label(cache))
            .ok_or("no cache")?;
        let is_filled = |x, y| self.buffer[(x, y)].bg != Color::Reset;
        let right = (name.x..self.buffer.area.right()).find(|x| !is_filled(*x, name.y + 1));
        let bottom = (name.y + 1..self.body().bottom()).find(|y| !is_filled(name.x, *y));
        let (right, bottom) = right.zip(bottom).ok_or("the cache has no end")?;
        Ok(Rect::new(
            name.x - 1,
            name.y,
            right + 2 - name.x,
            bottom - name.y,
        ))
    }
}
