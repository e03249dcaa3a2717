//! Converts the commands about a cache back to steps.

use laggard_sim::{
    action::MessageFault,
    cache::{CacheChange, CacheCommand, LoadSource},
};

use super::latency;
use crate::{
    file::{
        CacheAction, CacheCapacity, CacheConfig, CacheSettings, CacheStep, DurationOrOff,
        OffKeyword,
    },
    script_encoder::ScriptEncoder,
};

impl ScriptEncoder<'_> {
    pub(super) fn cache_step(&self, command: CacheCommand) -> Option<CacheStep> {
        let mut step = CacheStep {
            action: CacheAction::FailOver,
            message: None,
            of: None,
            key: None,
            by: None,
        };
        let key = match command {
            CacheCommand::FailOver => None,
            CacheCommand::Stop => {
                step.action = CacheAction::Stop;
                None
            }
            CacheCommand::Restart => {
                step.action = CacheAction::Restart;
                None
            }
            CacheCommand::Evict(key) => {
                step.action = CacheAction::Evict;
                Some(key)
            }
            CacheCommand::Fault(fault) => {
                step.message = Some(fault.message);
                step.action = match fault.fault {
                    MessageFault::Deliver => CacheAction::Deliver,
                    MessageFault::Drop => CacheAction::Drop,
                    MessageFault::Hold => CacheAction::Hold,
                    MessageFault::Delay(by) => {
                        step.by = Some(by);
                        CacheAction::Delay
                    }
                    MessageFault::Duplicate => return None,
                };
                if let Some(client) = fault.client {
                    step.of = Some(self.client(client)?);
                }
                fault.key
            }
        };
        if let Some(key) = key {
            step.key = Some(self.keys.get(key.index())?.to_string());
        }
        Some(step)
    }

    pub(super) fn cache_config(&self, change: Option<&CacheChange>) -> CacheConfig {
        let Some(change) = change else {
            return CacheConfig::Off(OffKeyword::Off);
        };
        let load_from = change.load_from.map(|source| match source {
            LoadSource::Route => "route".to_owned(),
            LoadSource::Primary => "primary".to_owned(),
            LoadSource::Replica(node) => self.node(node),
        });
        let watch = change.watch.map(|watched| match watched {
            Some(node) => self.node(node),
            None => "off".to_owned(),
        });
        let capacity = change.capacity.map(|capacity| match capacity {
            Some(entries) => CacheCapacity::Entries(entries.into()),
            None => CacheCapacity::Unlimited(OffKeyword::Off),
        });
        CacheConfig::On(Box::new(CacheSettings {
            on_write: change.on_write,
            fill: change.fill,
            ttl: change.ttl.map(DurationOrOff),
            delete_again_after: change.delete_again_after.map(DurationOrOff),
            single_flight: change.single_flight,
            keep_not_found: change.keep_not_found,
            flush_on_restart: change.flush_on_restart,
            load_from,
            primary_after_write: change.primary_after_write.map(DurationOrOff),
            watch,
            capacity,
            latency: change.latency.clone().map(latency),
            pause: change.pause.clone().map(latency),
            replica_lag: change.replica_lag,
        }))
    }
}
