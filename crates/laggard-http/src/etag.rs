//! The header `ETag`, such as `"w3-5f0c…"`. The ids of writes begin anew in each run, so a hash of
//! the value follows them, and one tag never stands for two values (RFC 9110, 8.8.1).

use std::{hash::Hasher as _, sync::Arc};

use fnv::FnvHasher;
use laggard_sim::{WriteId, data::Version};
use laggard_support::text::join;

/// The version that `If-Match` asks for.
#[derive(Debug)]
pub(crate) struct WantedVersion<'a> {
    pub(crate) write: WriteId,
    /// `None` if the client has given only the id.
    hash: Option<&'a str>,
}

impl<'a> WantedVersion<'a> {
    pub(crate) fn parse(tag: &'a str) -> Option<Self> {
        let tag = tag.strip_prefix("\"w")?.strip_suffix('"')?;
        let (number, hash) = match tag.split_once('-') {
            Some((number, hash)) => (number, Some(hash)),
            None => (tag, None),
        };
        let write = WriteId(number.parse().ok()?);
        Some(Self { write, hash })
    }

    /// Returns true if `version` has the wanted id, but the tag is from a run in which that id had
    /// another value.
    pub(crate) fn is_contradicted_by(&self, version: &Arc<Version>) -> bool {
        let held = std::slice::from_ref(version);
        version.id == self.write && self.hash.is_some_and(|wanted| wanted != hash(held))
    }
}

/// Returns the ids of `versions`, as JSON shows them.
pub(crate) fn ids(versions: &[Arc<Version>]) -> String {
    join(versions.iter().map(|version| version.id), "+")
}

pub(crate) fn etag(versions: &[Arc<Version>]) -> String {
    format!("\"{}-{}\"", ids(versions), hash(versions))
}

fn hash(versions: &[Arc<Version>]) -> String {
    let values: Vec<_> = versions.iter().map(|version| &version.value).collect();
    let mut hasher = FnvHasher::default();
    hasher.write(&serde_json::to_vec(&values).unwrap_or_default());
    format!("{:016x}", hasher.finish())
}
