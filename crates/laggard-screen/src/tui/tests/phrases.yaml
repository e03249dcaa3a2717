# Phrases by the label of the row that they select. "!" marks a row that says why it cannot be done, and
# "refused" one that says why the phrase is not understood.
- preset: favorite-color
  keys: w2r1
  selects:
    write: write a value; write something; do a write; store data; new value; update the value; put
    write tokyo: write at tokyo; write to node 3; write something on the third server
    write red: >
      write red; set color to red; set the colour to red; color=red; make it red; put red in lima;
      change color to red; store red on tokyo; ben writes red; write red at tokyo; set lima to red; red
    write 5: put 5 in oslo; write 5 to tokyo; store the value 5; set value 5; write 5
    write hello world: write hello world; write "hello world" at lima
    write dark-red: write dark-red
    write-typed: change the value; write my own value; custom value; type a value; edit the color
    read: get the value; what is the color; read it back; do a read; fetch
    read tokyo: >
      read tokyo; read from tokyo; read at 3; ask tokyo; what does tokyo have; query node 3;
      what colour is tokyo; check tokyo; get color from Tokyo; what does tokyo think?;
      tokyo value; peek at tokyo; what's on tokyo; ben reads
    read lima: read from another replica
    pick tokyo: tokyo; select tokyo; go to tokyo; node 3; switch to tokyo
    isolate tokyo: >
      isolate tokyo; cut off tokyo; cut tokyo off; disconnect tokyo; unplug tokyo's cable;
      partition tokyo; take tokyo offline; tokyo can't talk to the others; isolate 3;
      make tokyo unreachable; separate tokyo from the rest; tokyo loses connection; block tokyo
    isolate: >
      oslo lima | tokyo; split oslo and lima from tokyo; oslo vs lima tokyo; make them disagree;
      split the network; partition; network partition; cut off; break the network; disconnect;
      split in two; network failure; create a partition; netsplit; cut the cable; split the cluster
    cut-link: >
      cut the link between oslo and tokyo; cut link oslo lima; break the oslo-lima connection;
      disconnect lima and tokyo; cut lima from tokyo; oslo | lima; cut link 1 2
    crash lima: >
      kill lima; crash lima; lima down; take lima down; turn off lima; lima dies; power off lima;
      kill node 2; crash 2; make lima fail; lima is dead; pull the plug on lima; kill -9 lima;
      what if lima crashes; help me crash lima; lima is on fire; power cut in lima
    crash lima, tokyo: kill lima and tokyo
    crash: kill; kill a server; crash one node; node failure; break a replica; server goes down
    stop lima: shut down lima; stop lima; shut lima down
    freeze lima: freeze lima; pause lima; lima hangs
    destroy lima: destroy lima; wipe lima's disk
    add-replica: >
      add a server; more servers; add a node; new replica; one more node; scale out;
      another machine; bigger cluster
    remove-replica tokyo: remove tokyo; delete tokyo; get rid of tokyo
    more-latency: >
      slow network; more lag; bad wifi; lag; make the network slower; increase latency; add delay;
      slow down the network; laggy; high ping; latency up; slow tokyo; messages take longer;
      slow link between oslo and tokyo
    less-latency: >
      speed up network; make network faster; less lag; reduce latency; faster messages;
      lower the ping; fast internet; instant replication; the network is too slow
    latency 2s: >
      delay 2s; 2s delay; latency 2 seconds; two second lag; set latency to 2s; ping 2sec;
      make messages take two seconds; 2s
    message loss 20%: 20% loss; drop 20% of messages; packet loss 20 percent; lose 20% of the packets
    message loss: flaky network; lose messages; drop packets; unreliable network
    replicas 5: >
      5 nodes; five replicas; 5 servers; use 5 machines; a cluster of 5 nodes; 5 node cluster;
      add two nodes; add 2 more replicas
    write level 2: write quorum 2; W 2; writes wait for 2; write to 2 nodes; 2 acks
    read level 2: read quorum 2; read from 2 replicas; R = 2
    Enter begins a new run with replicas 5, copies 5.: N=5; n 5; 5 copies; replication factor 5
    Enter begins a new run with replicas 5, copies 5, write level 3, read level 3.: >
      N=5 W=3 R=3; n=5, w=3, r=3; N5 W3 R3; n 5 w 3 r 3; N = 5 W = 3 R = 3
    Enter begins a new run with replicas 5, write level 3, latency 1s.: 5 nodes w=3 latency 1s
    Enter sets write level 2, read level 2.: w=2 r=2; quorum 2; write quorum 2 and read quorum 2
    Enter sets write level all, read level one.: w=all r=one
    refused: >
      N=3 W=4; x = 5; set x = 7 on lima; get x from tokyo; don't crash lima; please frobnicate tokyo;
      two phase commit; two writes at once; crash lima for 5s; crash 2 nodes; undo 3; cleanup lima;
      write size 5; write tea at lima and tokyo; write at paris as ben; restart lima and crash tokyo;
      crash lima if tokyo is down; crash lima or tokyo; disconnect ben; split in 3 groups;
      isolate 2 nodes; loss 10% for 5s; latency 100ms 200ms; increase latency by 100ms; add 2s of delay;
      crash lima, restart tokyo; latency oslo lima tokyo 2s
    "!isolate": cut oslo lima tokyo
    repair-now oslo, lima: sync oslo with lima; sync oslo lima; sync 1 to 2; sync lima from oslo; sync with lima
    repair-now tokyo, lima: sync tokyo and lima; push tokyo to lima; sync to lima from tokyo
    "!repair-now": sync oslo lima tokyo
    "!delete": delete ben; remove lima from color
    delete lima: delete at lima; delete the data on lima; remove color from lima
    write level quorum: use quorum for writes
    read level one: use one for reads
    hints off: turn off hints; disable hints
    latency 0s: no delay; remove latency
    wait: wait 2s; pause 2s; run for 10 seconds; skip ahead 2s; let 5 seconds pass; sleep 500ms
    skew-clock lima: skew lima +5s; set lima's clock back 2 seconds; skew-clock lima -1s
    raft: raft; use raft; switch to raft
    chain: use chain; switch to chain; use chain replication
    primary: use primary; switch to a primary
    winner: use winner
    counter: switch to a counter
    one-way: block messages from lima to tokyo; one-way oslo lima
    crash oslo, lima, tokyo: crash all replicas; kill every node
    quorum: >
      strong consistency; no stale reads; make it consistent; always read the latest value;
      prevent stale reads; use a majority; fix the stale read; never give me old data; use quorums;
      R+W>N; always up to date; majority vote; fresh reads
    levels all: wait for everyone
    Enter sets write level all, read level all.: wait for all replicas
    conflict rule siblings: keep both; keep both values; don't lose writes; keep all versions; no lost writes
    conflict rule: who wins; resolve conflicts; conflict resolution
    explain: >
      why; why old value; that's wrong; where's my write; what happened; what went wrong?; fix; fix it;
      how do I fix this; how to avoid this; explain that; why did I get blue
    what could go wrong: >
      what could go wrong; can it go wrong; can it go wrong here?; what can go wrong; could this fail; is this safe;
      what could have gone wrong; can anything go wrong; worst case; find a counterexample; what else could happen; can this happen
    can a read be stale: >
      can a read be stale; could a read be stale?; are stale reads possible; can I get a stale read; can I read an old value;
      can ben read stale data; can a quorum read be stale; is a read always fresh; can a read miss a write;
      will a read always return the latest value; is it possible to read an outdated value; can tokyo be stale;
      will ben always see the latest color; can a read see the past
    can a read go back: >
      can a read go back; can reads go back in time; can a later read return an older value; are reads monotonic;
      can the value go backwards; can monotonic reads be violated; can reads be non-monotonic
    can a write be lost: >
      can a write be lost; can I lose data; could my write disappear; is data loss possible; can writes get lost;
      can an acknowledged write be lost; is my write safe; can the write be rolled back; can data get lost if a server crashes
    is it always linearizable: >
      is it always linearizable; is it linearizable; is this linearizable?; can linearizability be violated;
      are quorums linearizable; can it be not linearizable; is linearizability guaranteed; can two reads disagree
    explain lima: why is lima stale; lima is still blue; is lima down?
    term partition: what is a partition; define partition
    term quorum: what is a quorum; explain quorum; what does quorum mean
    term stale: stale read; stale reads
    term conflict: write conflict; write conflicts
    undo: oops; go back one; ctrl z; ctrl+z; take that back; revert; undo that; go back; cancel
    step-back: go back in time; can we go back in time; rewind a bit
    pause: stop the clock; freeze time; hold on; unpause; stop everything; start; resume the simulation
    slower: slow down; too fast; slow the animation
    faster: speed up; hurry up; go faster; speed up time
    run-until-converged: wait until they agree; let it settle; skip ahead; catch up
    start-over: >
      start from scratch; reset everything; restart the simulation; clean slate; from the top;
      clear everything; try again
    save: keep for later; export; share with students; save this run; save to a file; ctrl s
    course: >
      course; tutorial; teach me; i'm new; lessons; first lesson; start the course; getting started;
      I want to learn
    open-preset: examples; show me examples; list scenarios; load an example; other demos; stale read example
    game: i want to play; game; play a game; play the game; puzzles
    help: help me; what can I do; keyboard shortcuts; how does this work; list commands
    view timeline: show the timeline; history
    view metrics: show me a graph; stats
    theme light: light mode
    read level all: read from all
    message loss 50%: drop half the messages
    client: another user; switch user; as someone else
    compare: compare two runs; side by side
    screenshot: take a screenshot; save a picture
    settings: options; preferences
    quit: stop the program; q!; i'm done; exit; bye; get me out; close the program
    redis-failover: redis-f
    nothing: >
      make me a sandwich; quiet; seat; blockchain; exit strategy for startups;
      do not quit; reset my password; leave me out of it;
      golden writes; exit the node; blue screen of death
- preset: favorite-color
  keys: 3p1
  selects:
    heal: >
      reconnect; fix the network; heal the partition; repair the connection; undo the split;
      reconnect everything; bring the network back; end partition; remove the wall; reset the network;
      plug it back in; put them back together; restore connectivity; network back up;
      make them talk again; glue it back; connect everything; back to normal; rejoin the halves;
      fix; repair; let them talk
    heal tokyo: reconnect tokyo; bring tokyo back; plug tokyo back in; fix tokyo; heal tokyo
    heal oslo, tokyo: reconnect oslo and tokyo; remove the cut between oslo and tokyo
    "!isolate": cut off tokyo
- preset: favorite-color
  keys: 2c1
  selects:
    restart lima: >
      revive lima; turn lima back on; lima up; bring back lima; restart lima; reboot lima; fix lima;
      start lima; wake lima up; bring it back; recover the crashed node; reconnect lima; lima back online;
      reset lima; restart all nodes; switch lima on
    "!crash": kill lima
    "!heal": fix the network
- preset: favorite-color
  keys: ":primary⏎2"
  selects:
    crash oslo: kill the leader; crash the primary
    promote tokyo: promote tokyo; make tokyo the primary; fail over to tokyo
- preset: favorite-color
  keys: 2z1
  selects:
    "!freeze": freeze lima; pause lima
- preset: counter
  keys: ""
  selects:
    write 5: increment likes by 5; add 5 to likes
    "!write": set likes to 10; likes = 10
