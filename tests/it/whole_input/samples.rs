//! A small valid input in each format. `«…»` encloses free text, comments, JSON's literals, and parts
//! that the format defines and no result needs.

pub(super) const HISTORIES: [&str; 7] = [
    r#"«; A comment
»{:index 0, :time «5», :process 0, :type :invoke, :f :write, :key "k", :value 1}
{:index 1, :process 0, :type :ok, :f :write, :key "k", :value 1}
«{:index 2, :process :nemesis, :type :info, :f :start}»
{:index 3, :process 1, :type :invoke, :f :cas, :key "j", :value [1 2]}
{:index 4, :process 2, :type :invoke, :f :read, :key "k", :value nil}
{:index 5, :process 1, :type :info, :f :cas, «:value [1 2]», :error «:timeout»}
{:index 6, :process 2, :type :ok, :f :read, :value 1}
"#,
    "[0 :invoke :write 1]
[0 :ok :write 1]
[1 :invoke :read nil]
[1 :ok :read 1]
",
    r#"«INFO jepsen.core - starting
INFO jepsen.util - »0 :invoke :write ["k" 1]
«INFO jepsen.util - »0 :ok :write ["k" 1]
«INFO jepsen.util - :nemesis :info :start nil
»1 :invoke :read ["k" nil]
«»2 :invoke :write ["j" 2]
«»2 :fail :write« ["j" 2] no leader
»1 :ok :read ["k" 1]
«»1 :invoke :read ["j" nil]
«»1 :ok :read ["j" nil]«
»"#,
    r#"{"process": 0, "type": "invoke", "f": "write", "key": "k", "value": 1}
{"process": 0, "type": "ok", "f": "write", "key": "k", "value": 1, "time": 7}
{"process": 1, "type": "invoke", "f": "read", "key": "k", "value": «null»}
{"process": 1, "type": "ok", "f": "read", "value": 1}
"#,
    r#"[{"process": "a", "f": "write", "key": "k", "value": 1, "start": 0, "end": 1},
{"process": "b", "f": "write", "key": "k", "value": 2, "start": 2, "end": 3, "type": "fail"},
{"process": "c", "f": "write", "key": "j", "value": 3, "start": 2, "end": «null»},
{"process": "a", "f": "read", "key": "k", "result": 1, "start": 4, "end": 5}]
"#,
    r#"{"ClientId": 0, "Call": 1, "Return": 2, "Input": {"Type": "txn", "Range": «null», "Txn": {"Conditions": [{"Key": "k", "ExpectedRevision": 0}], "OperationsOnSuccess": [{"Type": "put-operation", "Put": {"Key": "k", "Value": {"Value": "v"}}}]}}, "Output": {"Txn": {"Failure": «false»}, "Revision": 2, "Error": ""}}
{"ClientId": 1, "Call": 3, "Return": 4, "Input": {"Type": "range", "Range": {"Start": "k", "End": ""}}, "Output": {"Range": {"KVs": [{"Key": "k", "Value": {"Value": "v"}, "ModRevision": 2}], "Count": 1}}}
"#,
    "«»0\t:invoke\t:write\t1\n«»0\t:ok\t:write\t1«\n»",
];

pub(super) const EXERCISES: [&str; 7] = [
    "initial: x=0\nA: write(x, 1) [1,2]\nB: read(x) -> 1 [3,4] «# a remark\n»",
    "time: columns\nA: W(x)1\nB:       R(x)1\n",
    "A: x.write(1)\nB invokes read(x)\nB returns 1\nA: x:void\n",
    "| Process | Operation | Key | Result | Start | End |
| A | write | x | 1 | 0 ms | 2 ms |
| B | read | x | 1 | 3 ms | 4 ms |
",
    "Process;Operation;Result\nA;write(x,1);ok\nB;read(x);1\n",
    "initial: P=4\nP: a send(m) b\nQ: recv(m) c d\nmessages: c -> b\ncut: a d\n",
    "u = {A:2, B:1}\nv = {A:2, C:1}\n",
];

/// The name of a format, and a sample whose first line has the signs of that format.
pub(super) const LATENCIES: [(&str, &str); 15] = [
    (
        "HdrHistogram log",
        "«#[Histogram log format version 1.3]
\"StartTimestamp\",\"Interval_Length\",\"Interval_Max\",\"Interval_Compressed_Histogram\"
»Tag=a,0.000,10.000,250.216,«HISTFAAAAEl42pNpmSzMwMCgwQABzFCaEUTw////3/4DROAD0+xDjEyNjEySTE/1mZhWczBN52FiYGJg28jFtJ6b6SUb02VWpqPMTAASkA8n»
Tag=a,10.000,10.000,250.216,«HISTFAAAAEl42pNpmSzMwMCgwQABzFCaEUTw////3/4DROAD0+xDjEyNjEySTE/1mZhWczBN52FiYGJg28jFtJ6b6SUb02VWpqPMTAASkA8n»
",
    ),
    (
        "HdrHistogram percentiles",
        "Value Percentile TotalCount 1/(1-Percentile)
2.0 0.000000 1 1.00
3.5 0.500000 50 2.00
9.0 1.000000 100
«#[Mean = 4.0, StdDeviation = 1.0]
»",
    ),
    (
        "Prometheus query",
        r#"{"status": «"success"», "data": {"resultType": «"vector"», "result": [
{"metric": {«"__name__": "a_seconds_bucket"», "le": "0.5"}, "value": [1, "3"]},
{"metric": {«"__name__": "a_seconds_bucket"», "le": «"+Inf"»}, "value": [1, "4"]}]}}
"#,
    ),
    (
        "Prometheus query",
        r#"{"data": {"resultType": «"vector"», "result": [{"metric": {«"__name__": "a_seconds"»},
"histogram": [1, {"count": "3", "sum": "1", "buckets": [[0, "0.1", "0.2", "3"]]}]}]}}
"#,
    ),
    (
        "OpenTelemetry JSON",
        r#"{"resourceMetrics": [{"resource": {}, "scopeMetrics": [{"metrics": [
{"name": "a", "unit": «"ms"», "histogram": {"aggregationTemporality": 2, "dataPoints": [
{"attributes": [{"key": "k", "value": «{"stringValue": "v"}»}], "count": 4, "sum": 20,
"bucketCounts": [1, 3, 0], "explicitBounds": [5, 10], "min": 2, "max": 9}]}},
{"name": "b", "unit": «"ms"», "exponentialHistogram": {"dataPoints": [
{"count": 4, "scale": 1, "zeroCount": 1, "positive": {"offset": 2, "bucketCounts": [1, 2]}}]}}]}]}]}
"#,
    ),
    (
        "Prometheus text",
        r#"«# TYPE a_seconds histogram
»a_seconds_bucket{«job="web"»,le="0.1"} 1
a_seconds_bucket{«job="web"»,le="0.5"} 3 1700000000
a_seconds_bucket{«job="web"»,le="+Inf"} 4
«a_seconds_count{job="web"}» 4
"#,
    ),
    (
        "nodetool proxyhistograms",
        "proxy histograms
Percentile Read Latency Write Latency
(micros) (micros)
50% 20.00 30.00
99% 50.00 60.00
Min 10.00 15.00
Max 70.00 80.00
",
    ),
    (
        "ping",
        "«PING db (10.0.0.2) 56(84) bytes of data.
»64 bytes from «db» (10.0.0.2): icmp_seq=1 ttl=64 time=3.1 ms
64 bytes from «db» (10.0.0.2): icmp_seq=2 ttl=64 time=5 ms«
From 10.0.0.1 icmp_seq=3 Destination Host Unreachable
--- db ping statistics ---
»3 packets transmitted«, 2 received, 33% packet loss, time 2ms
»",
    ),
    (
        "ping",
        "Reply from 10.0.0.2: bytes=32 time<1ms TTL=64
Reply from 10.0.0.2: bytes=32 time=7ms TTL=64«
Request timed out.
»",
    ),
    (
        "redis-benchmark --csv",
        "test,rps,avg_latency_ms,min_latency_ms,p50_latency_ms,p95_latency_ms,p99_latency_ms,max_latency_ms
GET,100,3,1,2,5,7,9
SET,100,4,2,3,6,8,10
",
    ),
    (
        "sysbench --histogram",
        "«Latency histogram (values are in milliseconds)
value ---- distribution ---- count
»2.810 |**** 2
3.500 |** 1
«»9.000 |** 1«

SQL statistics:
»",
    ),
    ("fping -C", "a : 4.38 - 25.7 3.1\nb : 1.5 2.5 3.5 4.5\n"),
    (
        "pgbench --log",
        "0 1 500 0 1797931867 954822\n0 2 failed 0 1797931868 75734\n0 3 700 0 1797931868 92478\n",
    ),
    ("one number a line", "«latency (ms)\n»3\n7.5\n5\n"),
    ("one number a line", "«»3 ms\n7.5 ms\n5 ms\n"),
];
