# The words that a typed line and a search know, beside those in the tables of settings and keys.
#
# A pattern is a list of items, which a phrase must have in any order. An item is a word, a <group>,
# or several of these between bars. Plurals and other common endings make no difference.
#
#   @    a replica, by its name, its number or its role      *    one other word is the value
#   $    a key                                               **   up to three other words are
#   &    a client                                            ...  any text may follow, which only a
#   #    a number                                                 rule that changes nothing may allow
#
# Each further word must be a filler, a name that the meaning uses, or a word of the same rule: one of
# another pattern, or one after the final "+". The pattern that leaves the fewest words wins, then the
# longer, then the earlier.

spellings: [[isa, iza], [ise, ize], [isi, izi], [our, or], [centre, center], [dgement, dgment]]
# The first ending that fits is replaced. That of "ss" keeps "loss" from being a plural.
endings: [[bility, bl], [encies, ent], [ency, ent], [ence, ent], [ance, ant], [ally, al], [ies, y],
  [ing, ""], [ed, ""], [es, ""], [ss, ss], [s, ""], [e, ""]]
numbers: [zero, one, two, three, four, five, six, seven, eight, nine, ten, eleven, twelve]
ordinals: [first, second, third, fourth, fifth]
# A word or an ending, and what is read in its place. An underscore is the word before the ending.
# The word for "?" is put before a question.
rewrites: {"'t": not, dont: not, cant: not, cannot: not, isnt: not, didnt: not, "'s": _ is, "'m": _ is,
  "'re": _ is, "'d": _ is, "'ll": _ is, "'ve": _ is, ",": and, "?": why}
units:
  ms: [ms, msec, millis, millisecond, milliseconds]
  s: [s, sec, secs, second, seconds]
  m: [min, mins, minute, minutes]
  "%": ["%", percent, pct]

# Names of terms, values and keys that are commands when they are typed after the colon.
commands: >
  fix, repair, converge, quorum reads and writes, ctrl z, cut, cut off, partition, network partition, netsplit, link failure, lag, adding a node,
  scaling out, node failure, node outage, replica failure, strong consistency, lost messages,
  unreliable network, network delay, conflict resolution, conflict handling, history,
  immediate consistency, resync, strong read, strongly consistent read, majority voting,
  R + W > N, W + R > N, raft

groups:
  # The words that may stand in any phrase, and that nothing needs to use.
  filler: >
    a an the to at in on into onto of for from with and by as so is are be been was were it its this
    that these those them they there here i im me my we us our you your let lets please pls just now can
    could would should will want wanna like need try how do does did make set change use have has get
    some any one again bit little lot much very really simulate pretend cause give show see go goes put
    turn take between about thing things stuff something help only getting gets happens actually maybe
    ok okay hey thanks instead switch via through using completely temporarily current currently
    selected favorite her his their <replica> <value> <run>
  # Words that change what a phrase means. A pattern fits only if it has them, or its rule adds them.
  decisive: >
    not no never without prevent avoid stop undo why what concern = off down up back then <level>
  # Words that textbooks add to a term, as in "quorum-based protocols". A search need not find them.
  textbook: >
    a an the of and or vs versus in for with what is based style protocol algorithm theorem model
    guarantee property relation relationship problem anomaly scheme strategy mechanism process system
    semantics consistency replication distributed handling method approach technique scenario service
    architecture
  # Small words whose place in a phrase matters. A bar between replicas is read as a slash.
  place: at on in into onto from by as for via
  to: to
  from: from
  with: with
  and: and
  by: by
  question: is are was were does did
  off: off disable
  if: if
  what: what
  next: next
  joint: and / vs
  wall: / from vs versus against
  rest: rest other others else everyone everybody everything all cluster
  all: all every each everything everyone everybody
  another: another other different next
  leader: primary leader master
  level: level consistency
  use: use switch turn change enable disable choose try
  set: set change make update
  increase: add increment increase
  behind: behind back backward slow late earlier
  wait: run wait pause
  until: until till
  holds: holds has have gets sees shows
  lacks: lacks
  sync: sync synchronize
  before_number: at on from off between read ask link <crash> <cut> <revive> <mend> destroy freeze stop promote <sync>
  noun: <replica> <value> <run> <network> <partition> part
  # Words with the same meaning.
  replica: replica node server machine host box computer instance peer member site city database db
  value: value data colour color item record entry key $
  run: run simulation sim cluster system demo experiment program app laggard session screen state
  colour: red green blue yellow orange purple pink black white brown grey gray teal cyan violet gold
  network: >
    network net connection connectivity link wire cable line wifi internet communication comms
  latency: latency lag delay ping rtt
  message: message msg packet update sync replication propagation delivery
  clock: clock time animation playback motion movie
  write: write put store insert assign post upload input
  read: read fetch query lookup ask retrieve peek poll cat
  cut: >
    cut cutting isolate disconnect unplug unplugged sever separate detach partition split splitting
    block unlink snip quarantine firewall netsplit island
  break: break broken kill destroy fail failure drop lose pull yank outage down off disable remove
  crash: crash kill die dead murder shoot nuke fail failure outage down break unpower terminate
  mend: >
    fix mend restore repair heal recover reconnect connect rejoin reunite unsplit unpartition uncut
    unblock replug plug reattach unisolate relink reenable enable
  partition: partition split cut wall isolation netsplit divide side group half halves outage
  revive: >
    revive resurrect restart reboot recover restore respawn uncrash unkill wake unfreeze thaw boot
    alive online resuscitate
  slow: slow slower sluggish bad poor worse terrible crappy congested throttle far farther distant
  fast: fast faster quick quicker quickly speed speedy hurry accelerate instant instantly good better
  more: more increase higher high raise add longer long bigger big up extra greater large huge
  less: >
    less decrease lower low reduce shorter short smaller small down cut fewer minimal
  add: add new more another extra additional create spawn grow bigger launch fourth spin
  stale: stale old outdated wrong inconsistent inconsistency behind
  fresh: fresh latest newest correct consistent strong stronger strict safe safer right linearizable
  conflict: conflict clash collision concurrent
  may: can could may might possible possibly ever risk chance
  always: always guarantee guaranteed sure certain
  asking: why there still even also then happen occur same these operation quorum return someone somebody anyone client user
  course: >
    course tutorial lesson teach learn class lecture beginner intro introduction basics guide tour
    walkthrough training study newbie onboarding curriculum
  example: example preset scenario demo sample template gallery story library catalog catalogue

# Other words for single values, by the label of the setting and the name of the value. The name of a
# value with no such word, which is that of an author, only explains.
values:
  write waits for 0: [asynchronous]
  write waits for 1: [semi-synchronous]
  write waits for all: [synchronous]
  failover off: [manual]
  reordering false: [fifo, order]
  replication primary: [leader, single-leader]
  retries retry_with_key: [idempotency]
  sloppy quorums false: [strict]
  cache set: [write-through]
  clocks lamport: []
  anti-entropy digest merkle: []

# Other names of settings, beside which a value may stand. `levels` stands for both levels.
settings:
  replicas: >
    <replica>, <replica> cluster|count|number|total|size, cluster, cluster size,
    <replica> instead
  copies: copy, copy keep, replication factor, replicate, replicate times|way
  write level: >
    w, write quorum|level|ack|concern|consistency|wait|need|require, write <replica>,
    write wait|need ack|copy|answer, use|for write, write consistency level, ack, ack wait|require
  read level: >
    r, read quorum|level|consistency|wait|need|require|ask, read <replica>,
    read wait|need copy|answer, use|for read, read consistency level
  levels: >
    quorum, quorum size, consistency, consistency level, level, read write quorum|level|wait,
    wait for, wait <replica>
  latency: >
    <latency>, <latency> <network>|<message>, <latency> increase|raise|reduce|lower,
    <latency> <network>|<message> increase|raise|reduce|lower, <network>|message,
    <network>|<message> <slow>|<fast>, <message> travel|arrive, slow|slower, slow down, slow <network> down
  message loss: >
    loss|drop|lose, loss|drop|lose|lost|dropped <message>|<network>|rate,
    loss|drop|lose <message> add|random|randomly|rate
  zones: zone|region|datacenter|datacentre, data centre|center

# A phrase means the first name of its rule that the run allows. Each is what one would type to find an
# action, a setting or a value, except for `term`, `raft`, `wait` and the questions about other runs.
wishes:
  # Questions about other runs with the same operations
  what could go wrong: >
    <may> wrong|bad|anomaly, <may> go wrong, what <may> go|gone|went wrong|bad, what <may> happen, what else <may> happen, <may> this|that|it happen, <may> it|this|that|anything|something fail|break,
    why safe, why <always> safe|correct|right|work|ok, worst case, counterexample, model check, what risk, was lucky|luck, + <asking> what else anything find
  can a read be stale: >
    <may> miss own <write>, <may> fail read|see own <write>,
    <may> <stale>, <may> <stale> read|reader, <may> read|reader miss, <may> read|reader miss <write>|update, <may> read|reader wrong <value>, <may> read|reader see past,
    why <always> fresh|latest|newest|consistent, why <always> read|see|get|return fresh|latest|newest|new,
    will|would read|see|get <always> fresh|latest|newest, will|would read|reader <stale>, + <asking> answer result acknowledged own write last
  can a read go back: >
    <may> read|reader|<value> back|backward, <may> read|reader|<value> go back|backward, <may> read|reader|see|get older|earlier,
    <may> inversion|nonmonotonic|non-monotonic, <may> monotonic break|broken|violate|fail, why monotonic, why <always> monotonic,
    <may> <stale> after new|newer|fresh, + <asking> read later second next new old than first one previous time
  can a write be lost: >
    <may> <write>|<value>|update lost|lose|loss|disappear|vanish|overwritten, <may> <write>|<value>|update rolled back,
    will|would <write>|<value>|update lost|lose, why <write>|<value> durable|safe, why <always> <write>|<value> durable|safe|kept|survive,
    why durable, + <asking> acknowledged confirmed committed if when after crash fail failover partition
  is it always linearizable: >
    why linearizable|linearizability|atomic, <always> linearizable|linearizability|atomic, <may> linearizable|linearizability,
    <may> not|non linearizable, <may> nonlinearizable|non-linearizable, <may> linearizable|linearizability break|broken|violate|violation|fail,
    <may> read|reader disagree, <may> 2|two read|reader|client disagree, why strongly consistent, + <asking> <always> history read write hold

  # Questions
  explain: >
    why ..., wtf|huh ..., how come ..., what happened|happen|happening|wrong|went|broke ...,
    what going on, where <write>|<value>|<colour>|update ..., that wrong|weird|odd|strange ...,
    wrong|weird|odd|strange|unexpected, still <colour>|<stale> ..., <stale> @, not updated|updating ...,
    <stale> <value>|answer|result, reason, cause <stale> ...,
    diagnose|debug ..., not understand|get ..., who has ..., tell happened|why ...,
    @ up date, avoid|prevent this|that|it, how avoid|prevent, fix|solve problem|bug|anomaly|issue|this ..., solution|remedy|cure|suggest|suggestion|advice ...
  heal, restart, explain: fix
  heal, restart, read repair: repair
  term, explain: explain|explanation ...
  term: what is|are|does ..., define|definition|meaning ..., what mean ...
  help: >
    help ..., manual|instructions|docs|documentation|usage|man, keyboard|shortcut|hotkey|keybinding ...,
    commands|controls|menu, list|show|what|which commands|keys|controls, how work|use, what can do,
    what do, what now, what this, stuck|confused, cheat sheet, cheatsheet, legend|glossary, i lost,
    what symbol|colour|color mean, what looking at, what type|press, ls, h

  # The network
  heal: >
    heal, <mend> <network>|<partition>, <mend> <network> <partition>, <mend> <network> back,
    <mend> <network> @ @, <network> back|up|on|ok|normal|online|work|whole, <network> back up|on|normal,
    bring <network> back, bring <network> back up|online, back together, bring back together,
    reset|restart|reboot <network>, remove|end|undo|stop|clear|no|close|lift|delete|cancel|kill|destroy|disable|drop <partition>,
    remove|end|undo|stop|clear|no <network> <partition>, no more <partition>, partition|split over,
    merge|join|unite|connect <network>|<partition>|together|everyone|everybody, talk again,
    all|everyone|everybody|them talk, whole, one cluster|<network> again, tear|take|knock down wall, reunite|unsplit|unpartition|uncut,
    glue|stitch|bridge|sew, <mend> between @ @, merge|join @ @, connect|join|link|merge|plug all|everything|everyone|up|them|sides,
    back normal, <mend> <replica> <network>, everyone|everybody|all online, <network> good|fine|healthy again, + back up <rest> <all>
  heal, restart: >
    reconnect|rejoin|replug|unisolate|reattach|unblock, connect, connect|plug back, plug in,
    join back|again, @ talk, let @ back, + back <network> <rest> <all>
  restart, heal: >
    <revive>, <revive> up|back|again, <revive> <crash>|stopped|frozen, bring|come|get back,
    bring|come|get back up|online|life, bring back <crash>, @|<replica> back, @|<replica> up,
    back on|up|online, bring|start|power|spin up @, turn|switch|power on, turn|switch|power back on,
    start|resume|enable|unpause|reset @|<replica>, @ on, undo crash|kill, fix|mend|repair <crash>,
    fix|mend|restore everything|all, back life, <revive> both @ @, + up back down <all>
  restart, heal, repair-now: fix|mend @|<replica>
  cut-link: >
    <cut>|<break>|delete link|wire|cable|line|connection @ @, <cut>|<break> between @ @,
    <cut>|<break> <network> between @ @, + off down both way direction
  cut-link, pick-link: cut|sever|snip|break link|wire|line
  isolate: >
    <cut>, <cut> off|out|away|apart|rest|others|alone, <cut> off rest|others, <cut>|<break> <network>,
    <cut> off <network>, <cut> <network> half|group|side|part, <cut> half|group|side|part, <cut> in|into 2|two,
    <cut> 2|two half|group|side|part, <cut> <network> 2|two half|group|side|part, create|add|start <partition>,
    create|add|start <network> <partition>, divide, divide <network>, wall, wall off, build wall,
    <network> problem|trouble|fault, no <network>, @|<replica> offline|unreachable|alone,
    not talk|reach|hear|communicate, stop talk|communicate, 2|two island|group|camp|team|side, pull plug|cable,
    @ @ /|vs|versus|against, airplane mode, go offline, disagree|diverge, + off own itself <rest>
  one-way: one way|direction <network>|<cut>|<break>, <cut>|drop <message> from to @ @, one way @ @
  more-latency: >
    <slow> <network>|<message>, slow <network>|<message> down, <slow> @, slow @ down,
    slow <replica>, <more> <latency>, <more> <latency> <network>|<message>, lag, laggy,
    <latency> @, lag|delay <network>, <message> longer|later|late|ages|forever,
    <message> longer travel|arrive, long distance, far away|apart, further apart, <slow> <network> @ @, satellite|dialup|3g|2g, + down up
  less-latency: >
    <fast> <network>|<message>, speed <network>|<message> up, <fast> @, speed up @, <less> <latency>,
    <less> <latency> <network>|<message>, <message> sooner|immediately, <message> arrive <fast>|sooner,
    too much <latency>, <network>|<message> too slow, fiber|fibre|lan,
    instant|instantly|instantaneous|snappy, no|less waiting, lan speed, same room|rack|building, closer together, local <network>, + up
  latency 0s: no|zero|remove|without|off|rid|stop <latency>, + <network>
  latency: <latency>, <latency> <network>|<message>, <network>|<message> speed setting, distance
  message loss: >
    lose|loss|lost|lossy <message>|<network>, drop|dropped packet, random|randomly drop|lose,
    drop|lose some <message>, flaky|noisy|unreliable|unstable|spotty|lossy|patchy,
    <message> missing|vanish|disappear
  message loss 50%: drop|lose half, drop|lose half <message>, drop|lose every other|second <message>
  message loss 0%: no|stop|zero lose|loss|drop|dropping <message>, no|zero loss, reliable <network>
  messages: >
    drop|hold|deliver|duplicate|intercept|catch|discard|eat|block|delete|destroy|kill message|msg,
    message flight|transit|pending|queue, list|show|see|inspect message

  # Replicas
  stop: shut down, shutdown, stop @|<replica>, clean|graceful|gracefully stop|shutdown, + cleanly
  crash: >
    <crash>, <crash> <crash>, @|<replica> off, rip|bye|sigkill|unpower|brick|boom|zap @, chaos|sabotage|havoc, kill -9, knock over,
    @|<replica> fire|burn|gone|explode, turn|switch|power|shut off @|<replica>,
    bring|knock|take|go down|out @|<replica>, power cut|outage|failure|loss, power off,
    pull plug @, pull|cut power, blow up, disable|explode|smash @|<replica>, <crash> both @ @, + down off
  destroy: destroy, wipe|erase|lose|format disk, wipe|erase @|<replica>, disk failure|die|crash
  freeze: freeze|hang|pause|suspend|sleep|stall|frozen|unresponsive @|<replica>
  add-replica: >
    <add> <replica>, add more|new|another|extra <replica>,
    grow|bigger|expand|enlarge|larger cluster, scale up|out, spin up <replica>, <add> copy
  remove-replica: >
    remove|delete|decommission|retire|drop @|<replica>, rid @|<replica>, fewer|less <replica>,
    shrink|smaller|leave cluster, scale down|in
  replicas 1: single <replica>, only|just one <replica>
  replicas: number|many|count <replica>|copy, cluster size, resize
  promote: promote|elect, <leader>|boss @, promote|elect <leader> @, new <leader>, failover @, fail|switch over @, + become
  replace-replica: replace @|<replica>
  skew-clock: clock skew|drift|wrong|ahead|behind|off, clock @, clock @ <behind>|fast|forward|advance, skew @|#, + move
  repair-now: >
    repair|sync|synchronize|resync|refresh @|<replica>|now, resync, force sync|repair, catch up @,
    repair|sync|synchronize|exchange @ @, push to @ @
  run-until-converged: >
    converge|settle|agree, wait|until converge|settle|agree|sync|consistent|same|done|arrive,
    catch up, sync, sync up, skip ahead|wait|end|forward, jump ahead|end, finish, same <value> everywhere, + <all> <message> <write>
  inspect: inspect|details|status|info|examine, inside @|<replica>

  # Data
  quorum: >
    strong|stronger|strongly|strict|full|immediate|more|always|real consistency, consistent,
    strongly consistent read, <fresh> read, always <fresh>, always <fresh> read,
    guarantee|ensure <fresh>, majority, quorum, quorum read write, quorum on|mode|enable,
    no|never|prevent|avoid|stop|fix|without|not <stale>, rid <stale>, wait most,
    r w n, always agree|same, up date, see own|latest write|<value>, safe|strict mode,
    ask|read most|more|several <replica>, correct|right answer, strong|strict|stricter,
    strong = consistency, + + vote voting return
  levels all: wait all|everyone|everybody, wait all|everyone|everybody ack|confirm|answer, consistency all,
    all|everyone|everybody ack|confirm|acknowledge|agree first|before, unanimous, + write read answer
  write level all: >
    write wait all|everyone|everybody, write all <replica>, write everywhere, synchronous|sync write, all|everyone|everybody ack|confirm,
    safe|safer|durable write
  read level all: read wait all|everyone|everybody, read|ask all, read|ask everyone|everybody|everywhere
  levels one: weak|weaker|less consistency, no|off|disable quorum, not wait
  write level: many ack|wait|confirm, tune|adjust consistency, wait more
  conflict rule counter: count like|click|view, like counter, increment, use|switch counter
  conflict rule set: use|switch set
  conflict rule winner: use|switch winner
  conflict rule log order: use|switch log order
  raft: raft, raft consensus|protocol|replication, elected <leader>
  replication primary: one|single|with|have|use leader|master|boss, leader|master follower|slave
  conflict rule siblings: >
    keep|store|save|preserve|retain both, keep all|every <value>|write|version, both <value>|version, sibling,
    keep <conflict>, keep everything, show both, multi|multiple <value>|version, not|never|no|stop|without lose|lost|overwrite
  conflict rule: >
    who|which win ..., <conflict> resolve|resolution|handle|rule|policy|strategy|mode|settle ...,
    merge <value>|write|<conflict>, tie break|breaker, tiebreak, winner
  conflict rule last_write_wins: last|latest|newest|newer win, lww, last_write_wins, + write writer
  write-typed: >
    own|custom|specific <value>, own|custom|specific <value> <write>|type|enter|choose,
    type|enter|edit|change|set|choose|pick|modify <value>, <write> own|custom|text|word|number|name
  write: >
    <write> **, update|increment|overwrite, say **, <write> new|next **, <write>|update <value> new|next *, new <value>,
    set|change|make|save|enter|send|add|update|overwrite|increment|increase <value> **,
    set|change|make|save|paint|turn|send <colour> *, <value> = **, <write>|<set> <value> = **,
    set|update|send|save|change|tell @ *, @ = *, <colour> *
  read: >
    <read>, get, <read> back, get|check|show|see|view|look|print <value>, get|check @, look up,
    what <value>, what @ has|have|hold|say|see|think|know|store|return, <read> @ <value> has|hold,
    which <value>, <value> @, look|show|see|view|get @, what on|in|at @, current <value>, what & see|read, + back what
  delete: delete|del|remove|erase|clear|unset|drop <value>
  client: >
    another|other|new|next|second|switch|change|add|different user|client|person|writer|reader|customer,
    someone|somebody else, 2|two user|client|person|people|writer

  # Time
  undo: >
    undo, oops|whoops|oop|ops|mistake, ctrl|cmd|control z, back, go|take back, back last|step|move,
    take back last|action|move, revert|cancel, roll back, never mind, nevermind, not mean,
    scratch that, previous state, + write command
  redo: redo, ctrl|cmd y
  step-back: rewind, back time, step back|backward, backward, previous event|step, time travel
  step: step, step forward|through|once, single step, next event|tick|frame, tick, advance, frame by frame
  wait: >
    wait|pause|sleep|run|advance|skip|jump|tick|step|pass|later|after|forward #, skip|jump|go|fast ahead|forward #, + time clock more another
  pause: >
    pause|unpause, pause|stop|freeze|halt|hold|start|resume|unfreeze <clock>|<run>|everything|all|world|it,
    halt, hold|hang on, hold still, wait, wait|one|just second|moment|sec|minute, stop moving, stand still,
    stop now|please, take a break, brb, start, play, run, go, keep going|running, proceed
  tell-on, pause: continue, go|carry on, next, what next, play|run|start|tell script|story, begin
  slower: >
    slow|slower|slowly, slow down, slow|slower <clock>, slow <clock> down, too fast|quick, slowmo|slomo,
    slow mo, half speed, bullet time, not keep up, not follow, more time, less|lower|reduce|decrease speed, not so fast
  faster: >
    <fast>, speed|hurry up, <fast> <clock>, speed <clock> up, too slow, fast forward, 2x|x2|ff, get on with it,
    more|higher|increase|double speed, turbo|warp|boring, skip, too long
  replay: replay, again, watch|play|see|show again, repeat, rerun, instant replay
  start-over: >
    start|begin over|again|fresh|afresh|anew|scratch|beginning, reset, reset|restart|reboot <run>|everything|all,
    from scratch, clean slate, fresh start, clear|wipe everything|all, back start|beginning, new <run>,
    from top, blank slate|page, try again, do over, clear|blank|wipe, fresh <run>, undo all|everything,
    reset default|initial|original|beginning|start, factory reset, restart beginning|scratch

  # The screen and the program
  course: >
    <course>, teach|learn|tutorial|beginner ..., first|start|begin|open|next|list <course>,
    start|begin|open first <course>, <course> guided, lesson|chapter ..., 101, for dummies, i beginner|student, i new, get|getting started, first time,
    where start|begin, show around|ropes, walk through
  open-preset: >
    <example>, <example> <stale>|<conflict>|<partition>|lost ..., <example> list|open|load|browse|more|other|pick|choose|ready|famous|real|built ...,
    open|load|browse, open|load file, something else, show something, real world|life ..., interesting|cool|famous|classic ...,
    ready made, premade|prebuilt|canned|builtin, what else, case study, use case
  game: game|minigame|puzzle|challenge, want play, play level, fun, score, let us play, lets play, mission|quest
  practice, course: quiz|exercise|practice|practise|homework, test me|myself|knowledge, ask question
  save: >
    save|export|download|bookmark|persist, save|export|download|store|keep|write file|disk|work|progress|yaml,
    save|keep|store|remember later|tomorrow|class, keep|store <run>, share student|class|file,
    ctrl|cmd s, checkpoint
  copy-command: share, share|copy|send|get link|url, share|send friend|colleague, permalink|url
  screenshot: screenshot, picture|image|photo|svg|png|snapshot, picture|image|svg|png save|export, capture|print screen
  record: video|gif|movie|screencast, record video|gif|screen
  keep: >
    keep|apply|adopt|accept, keep|apply|adopt|accept|use fix|solution|remedy, use this|that,
    keep|apply|use right side
  compare: compare|comparison ..., side by side, before after, difference|diff
  timeline: >
    timeline|diagram ..., history, history view|message|write, over time, past, sequence chart, order event, what order ..., who talk ..., message flow, arrow, trace,
    who sent|said ...
  events: event, event|operation list|log|all, list write|read, audit, show|view|see|open log, what happened so far
  metrics: stats|statistics|graph|chart|plot|metric|dashboard ..., numbers, many <stale>|lost ..., performance
  traffic: >
    many|lots|random|automatic|continuous|auto write|read|request|user|client, generate|add|more load|traffic,
    stress|benchmark, load test, autopilot
  settings: option|preference|preferences|config|configure|configuration|parameter|tune|tweak|setup|prefs, open|edit setting
  theme light: light|white|bright mode|theme|background, too dark
  theme dark: dark|black|night mode|theme|background, too bright
  quit: >
    quit|exit|bye|goodbye|leave|logout, close|end program|app|laggard|window, get me out, let me out,
    i done, done, enough, wq|qa, ctrl c|q, stop|kill|terminate program|app|laggard,
    stop the program|app, get out, i am|is finished, back shell|terminal, log|sign out, bye bye, good bye
  pick: "@|&, select|pick|choose|switch|focus|click|visit|go|jump|become|act|use @|&|$, client|user &"
