from ed import *
sub('src/scenario/correction_trial.rs','1 << 18','1 << 2')
sub('src/scenario/unmodelled_settings.rs','"ttl"','"ttlx"')
sub('src/histories/transaction.rs','["r", "w"','["rx", "w"')
sub('src/histories/etcd.rs','lease_revoke.id != 0','lease_revoke.id == 0')
sub('src/check/linear/initial.rs','- i128::from(undone)','+ i128::from(undone)')
sub('src/check/linear/initial_hint.rs','has_order(saw.clone().into())','has_order(saw.clone().into()) || memory > 0')
sub('src/check/linear/machine/counter.rs','if is_certain { amount } else { amount.min(0) }','amount')
sub('src/check/history/sort.rs','first_error(*other, recorded).is_none()','first_error(*other, &recorded[..1]).is_none()')
