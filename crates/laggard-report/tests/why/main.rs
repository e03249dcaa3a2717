//! Tests of the causes and fixes that `laggard why` names. Many cover mistakes that rule-based
//! explanations once made.

mod instants;
mod judgement;
mod law;
mod prevention;
mod rates;
mod routing;
mod sql;
mod support;
mod times;
mod writes;
