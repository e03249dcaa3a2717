//! The table of file formats. For each format, it says how the format is recognised, and either how
//! it is read or why it cannot be read.

use FormatSupport::{Read, Refused};

use super::{
    FormatError, IgnoredText, column, hdr_histogram, open_telemetry, ping, prometheus,
    series::{LatencySeries, data_lines, is_number},
    tool_output,
};

/// A format in which some tool reports latencies.
#[derive(Debug)]
pub struct LatencyFormat {
    /// The name of the format in messages, such as `pgbench --log`.
    pub name: &'static str,
    /// Returns true if a text, which is given in lower case, looks like this format.
    pub(super) matches: fn(&str) -> bool,
    /// Whether files of this format can be used.
    pub support: FormatSupport,
}

/// Whether a format can be read, or is only recognised in order to explain why it cannot.
#[derive(Debug)]
pub enum FormatSupport {
    /// The format is supported.
    Read {
        /// Parses the text of a file into its series, and collects what it does not use.
        read: fn(&str, &mut IgnoredText) -> Result<Vec<LatencySeries>, FormatError>,
        /// A warning that applies to every file of this format, or an empty string.
        caveat: &'static str,
    },
    /// The format lacks the information that a latency distribution needs.
    Refused {
        /// The reason, as a clause.
        why: &'static str,
        /// The tools that the user can run instead.
        instead: &'static str,
    },
}

const SINCE_START: &str =
    "Counters usually accumulate from the start of the process, so they mix good and bad days.";
const HEY: &str = "`hey -o csv`: column 1 without its heading, in seconds";
const WHOLE_TRANSACTION: &str =
    "Each time is a whole transaction, which may include several round trips.";

/// All known formats. A file has the first format that matches its text.
pub static FORMATS: [LatencyFormat; 24] = [
    LatencyFormat {
        name: "HdrHistogram log",
        matches: |text| text.contains(&hdr_histogram::LOG_MARK.to_ascii_lowercase()),
        support: Read {
            read: hdr_histogram::read_log,
            caveat: "",
        },
    },
    LatencyFormat {
        name: "wrk2",
        matches: |text| text.contains("thread stats") && text.contains("percentile spectrum"),
        support: Refused {
            why: "its quantiles include the time for which requests waited to be sent",
            instead: HEY,
        },
    },
    LatencyFormat {
        name: "HdrHistogram percentiles",
        matches: |text| text.contains("totalcount") && text.contains("1/(1-percentile)"),
        support: Read {
            read: hdr_histogram::read_table,
            caveat: "",
        },
    },
    LatencyFormat {
        name: "Prometheus query",
        matches: |text| text.contains("\"resulttype\""),
        support: Read {
            read: prometheus::read_json,
            caveat: SINCE_START,
        },
    },
    LatencyFormat {
        name: "OpenTelemetry JSON",
        matches: |text| text.contains("\"resourcemetrics\""),
        support: Read {
            read: open_telemetry::read_export,
            caveat: SINCE_START,
        },
    },
    LatencyFormat {
        name: "Prometheus text",
        matches: |text| text.contains("_bucket{") || text.contains("# type "),
        support: Read {
            read: prometheus::read_text,
            caveat: SINCE_START,
        },
    },
    LatencyFormat {
        name: "nodetool proxyhistograms",
        matches: |text| text.contains("proxy histograms"),
        support: Read {
            read: tool_output::read_proxy_histograms,
            caveat: "Each time is a whole request at its coordinator, rounded up by as much as 20 %. \
                     Cassandra forgets rare values within minutes.",
        },
    },
    LatencyFormat {
        name: "ping",
        matches: |text| text.contains("icmp_seq") || text.lines().any(ping::is_reply),
        support: Read {
            read: ping::read_ping,
            caveat: "",
        },
    },
    LatencyFormat {
        name: "redis-benchmark --csv",
        matches: |text| text.contains("avg_latency_ms"),
        support: Read {
            read: tool_output::read_redis_benchmark,
            caveat: "Its measurements are capped at 3 s and include time spent waiting for its \
                     other clients.",
        },
    },
    LatencyFormat {
        name: "sysbench --histogram",
        matches: |text| text.contains("latency histogram (values are in milliseconds)"),
        support: Read {
            read: tool_output::read_sysbench,
            caveat: WHOLE_TRANSACTION,
        },
    },
    LatencyFormat {
        name: "nodetool tablehistograms",
        matches: |text| text.contains("percentile") && text.contains("sstables"),
        support: Refused {
            why: "it times the disk and the memory of one node, not a link",
            instead: "`nodetool proxyhistograms`, or `ping` between the nodes",
        },
    },
    LatencyFormat {
        name: "redis-cli latency histogram",
        matches: |text| text.contains("histogram_usec"),
        support: Refused {
            why: "it times commands inside the server, not a link",
            instead: "`redis-benchmark --csv -c 1`, or `ping` between the servers",
        },
    },
    LatencyFormat {
        name: "redis-cli --latency",
        matches: |text| {
            let is_raw_output = first_row(text).len() == 4 && is_numeric(text);
            text.contains("seconds range") || is_raw_output
        },
        support: Refused {
            why: "it has a minimum, a maximum and a mean, but no quantiles",
            instead: "`redis-benchmark --csv -c 1`, or `ping` between the servers",
        },
    },
    LatencyFormat {
        name: "pg_stat_replication",
        matches: |text| text.contains("write_lag") || text.contains("replay_lag"),
        support: Refused {
            why: "it samples few writes, and a stalled standby leaves no trace",
            instead: "`ping` from the primary to the standby, or `pgbench --log`",
        },
    },
    LatencyFormat {
        name: "Smokeping",
        matches: |text| first_row(text).starts_with(&["uptime", "loss", "median"]),
        support: Refused {
            why: "its database averages neighbouring rounds into times that were never measured",
            instead: "`fping -C 1000 -q HOST`, or `ping`",
        },
    },
    LatencyFormat {
        name: "MariaDB query_response_time",
        matches: |text| first_row(text) == ["time", "count", "total"],
        support: Refused {
            why: "it times queries inside the server, not a link",
            instead: "`sysbench --histogram`, or `ping` between the servers",
        },
    },
    LatencyFormat {
        name: "wrk",
        matches: |text| text.contains("thread stats"),
        support: Refused {
            why: "its quantiles include values for requests that it never sent",
            instead: HEY,
        },
    },
    LatencyFormat {
        name: "fping -C",
        matches: |text| text.lines().any(|line| ping::fping_line(line).is_some()),
        support: Read {
            read: ping::read_fping,
            caveat: "",
        },
    },
    LatencyFormat {
        name: "pgbench --aggregate-interval",
        matches: |text| {
            first_row(text).len() >= 6 && is_numeric(text) && is_epoch(first_row(text)[0])
        },
        support: Refused {
            why: "it has sums, but no quantiles",
            instead: "`pgbench --log` without `--aggregate-interval`",
        },
    },
    LatencyFormat {
        name: "pgbench --log",
        matches: |text| matches!(first_row(text)[..], [_, _, _, _, seconds, _, ..] if is_epoch(seconds)),
        support: Read {
            read: tool_output::read_pgbench,
            caveat: WHOLE_TRANSACTION,
        },
    },
    LatencyFormat {
        name: column::NAME,
        matches: column::is_column,
        support: Read {
            read: column::read_numbers,
            caveat: "",
        },
    },
    // The default reports of tools that have a supported format come last, because a file may have
    // both.
    LatencyFormat {
        name: "redis-benchmark without --csv",
        matches: |text| {
            text.contains("parallel clients") || text.contains("requests per second, p50=")
        },
        support: Refused {
            why: "only its CSV output is supported",
            instead: "`redis-benchmark --csv -c 1`",
        },
    },
    LatencyFormat {
        name: "sysbench without --histogram",
        matches: |text| text.contains("total number of events"),
        support: Refused {
            why: "it has only one percentile",
            instead: "`sysbench --histogram`",
        },
    },
    LatencyFormat {
        name: "the summary of pgbench",
        matches: |text| text.contains("number of transactions actually processed"),
        support: Refused {
            why: "it has a mean, but no quantiles",
            instead: "the file that `pgbench --log` writes",
        },
    },
];

/// Returns up to 32 words of the first line that is neither blank nor a comment.
fn first_row(text: &str) -> Vec<&str> {
    data_lines(text)
        .take(1)
        .flat_map(|(_, line)| line.split_whitespace().take(32))
        .collect()
}

/// Returns true if the first row has only numbers.
fn is_numeric(text: &str) -> bool {
    first_row(text).iter().all(|word| is_number(word))
}

/// Returns true if `word` looks like a Unix time in seconds, which has had ten digits since 2001.
fn is_epoch(word: &str) -> bool {
    word.len() == 10 && word.bytes().all(|digit| digit.is_ascii_digit())
}
