//! The steps of a script that only SQL databases have: `admin`, and some keys of `set`.

use laggard_sim::{
    action::{Command, SettingChange},
    protocol::sql::policy::{AdminOrder, AdminTask, StandbyNames},
};

use crate::{
    document::PathRef,
    file::{AdminStep, SettingsStep},
    resolve::PresetResolver,
};

impl PresetResolver<'_> {
    pub(crate) fn require_sql(&mut self, at: PathRef) {
        if self.settings.sql().is_none() {
            let help = "write `system: postgres`, `system: mariadb` or `system: mysql`";
            self.add_error(at, "only SQL databases support this", help);
        }
    }

    pub(crate) fn admin(&mut self, step: &AdminStep, at: PathRef) -> Command {
        let task = step.task;
        if task != AdminTask::Follow || self.settings.primary().is_none() {
            self.require_sql(at);
        } else if !self.settings.needs_replicaof() {
            let help = "remove the step, or write `system: redis` with `failover: off`";
            self.add_error(
                at,
                "these replicas find their primary without an administrator",
                help,
            );
        }
        if let Some((message, help)) = self
            .settings
            .sql()
            .and_then(|policy| policy.task_error(task))
        {
            self.add_error(&at.key("do"), message, help);
        }

        let arguments = [
            ("primary", task.needs_primary(), step.primary.is_some()),
            ("for", task == AdminTask::LongQuery, step.duration.is_some()),
        ];
        for (key, is_needed, is_given) in arguments {
            if is_needed && !is_given {
                self.add_error(
                    at,
                    format!("`{}` needs `{key}`", task.name()),
                    "write it beside `do`",
                );
            } else if is_given && !is_needed {
                self.add_error(
                    &at.key(key),
                    format!("`{}` takes no `{key}`", task.name()),
                    "remove it",
                );
            }
        }
        if step.primary.as_ref() == Some(&step.at) {
            self.add_error(
                &at.key("primary"),
                "a server cannot follow itself",
                "name another one",
            );
        }

        let primary = step
            .primary
            .as_deref()
            .map(|name| self.node(name, &at.key("primary")));
        let duration = step
            .duration
            .map(|span| self.nonzero_span(span, "a query", &at.key("for")));
        Command::Admin(
            self.node(&step.at, &at.key("at")),
            AdminOrder {
                task,
                primary,
                duration,
            },
        )
    }

    pub(crate) fn sql_settings(&mut self, step: &SettingsStep, at: PathRef) -> Vec<SettingChange> {
        let mut changes = Vec::new();
        if let Some(latency) = &step.apply {
            let standby = step.standby.as_deref();
            changes.push(SettingChange::Apply {
                standby: standby.map(|name| self.node(name, &at.key("standby"))),
                delay: self.delay(latency, &at.key("apply")),
            });
        }
        if let Some(text) = &step.synchronous_standby_names {
            let names = self.standby_names(text, &at.key("synchronous_standby_names"));
            changes.push(SettingChange::StandbyNames(names));
        }
        changes
    }

    /// Parses a value of PostgreSQL's `synchronous_standby_names`.
    pub(super) fn standby_names(&mut self, text: &str, at: PathRef) -> StandbyNames {
        let Some((selection, count, names)) = StandbyNames::split(text) else {
            let help = "write `ANY 1 (db2, db3)`, `FIRST 1 (db2, db3)`, `ANY 2 (*)` or a name";
            self.add_error(
                at,
                "PostgreSQL does not understand this list of standbys",
                help,
            );
            return StandbyNames::default();
        };

        let has_wildcard = names.contains(&"*");
        let listed = if has_wildcard {
            usize::from(self.replica_count()) - 1
        } else {
            names.len()
        };
        if usize::from(count) > listed {
            let message = format!(
                "{count} standbys can never confirm a commit, because the list has only {listed}"
            );
            self.add_error(at, message, "write a lower number, or name more standbys");
        }

        let standbys = if has_wildcard || names.is_empty() {
            None
        } else {
            Some(names.iter().map(|name| self.node(name, at)).collect())
        };
        StandbyNames {
            selection,
            count,
            standbys,
        }
    }
}
