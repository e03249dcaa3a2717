# The everyday words that the search understands. phrases.rs reads this file.
#
# A pattern is a list of items, which a phrase must have in any order. An item is a word, a <group>,
# or several of these between bars. Plurals and other common endings make no difference.
#
#   @    a replica, by its name, its number or its role      *    the other words are a value
#   $    the name of a key                                   ...  any other words may follow
#   #    a number
#
# Of two patterns, the one that leaves fewer words unknown wins, then the longer, then the earlier.

# Words that only hold a sentence together.
fillers: >
  a an the to at in on into onto of for from with and or by as so is are be been was were it its this
  that these those them they there here i im me my we us our you your let lets please pls just now can
  could would should will want wanna like need try how do does did make set change use have has get
  some any all every each one again then bit little lot much very really too simulate pretend cause
  give show see go put turn take between about thing things stuff something everything if when help
  only
  getting gets happens actually maybe ok okay hey thanks instead

# Nouns that may stand in any phrase.
neutral: <replica> <value> <run> another other different both completely temporarily current selected

# Words that change what a phrase means. A pattern fits only if it has them.
decisive: not no never without prevent avoid stop undo why what level quorum concern = off down

# Names of terms, values and keys that are commands when they are typed after the colon.
commands: >
  fix, repair, converge, quorum reads and writes, ctrl z, cut, cut off, partition, network partition, netsplit, link failure, lag, adding a node,
  scaling out, node failure, node outage, replica failure, strong consistency, lost messages,
  unreliable network, network delay, conflict resolution, conflict handling, history,
  immediate consistency, resync, strong read, strongly consistent read, majority voting,
  R + W > N, W + R > N

groups:
  replica: replica node server machine host box computer instance peer member site city database db
  value: value data colour color item record entry x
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
  more: more increase higher high raise add longer long bigger big up double extra greater large huge
  less: >
    less decrease lower low reduce shorter short smaller small down halve remove cut no zero fewer
    minimal off without
  add: add new more another extra additional create spawn grow bigger launch fourth spin
  stale: stale old outdated wrong inconsistent inconsistency behind
  fresh: fresh latest newest correct consistent strong stronger strict safe safer right linearizable
  conflict: conflict clash collision concurrent
  course: >
    course tutorial lesson teach learn class lecture beginner intro introduction basics guide tour
    walkthrough training study newbie onboarding curriculum
  example: example preset scenario demo sample template gallery story library catalog catalogue

# Other names of settings, beside which a value may stand. `levels` stands for both levels.
settings:
  - means: [replicas]
    say: >
      <replica>, <replica> cluster|count|number|total|size, cluster, cluster size,
      <replica> instead
  - means: [copies]
    say: copy, copy keep, replication factor, replicate, replicate times|way
  - means: [write level]
    say: >
      w, write quorum|level|ack|concern|consistency|wait|need|require, write <replica>,
      write wait|need ack|copy|answer, write consistency level, ack, ack wait|require
  - means: [read level]
    say: >
      r, read quorum|level|consistency|wait|need|require|ask, read <replica>,
      read wait|need copy|answer, read consistency level
  - means: [levels]
    say: >
      quorum, quorum size, consistency, consistency level, level, read write quorum|level|wait,
      wait for, wait <replica>
  - means: [latency]
    say: >
      <latency>, <latency> <network>|<message>, <latency> add|increase|raise|reduce|lower,
      <latency> <network>|<message> add|increase|raise|reduce|lower, <network>|message,
      <network>|<message> <slow>|<fast>, <message> travel|arrive
  - means: [message loss]
    say: >
      loss|drop|lose, loss|drop|lose|lost|dropped <message>|<network>|rate,
      loss|drop|lose <message> add|random|randomly|rate
  - means: [zones]
    say: zone|region|datacenter|datacentre, data centre|center

# What a phrase means is the first of `means` that the run allows. Each is what one would type to
# find an action, a setting or a value. `term` is the definition of the other words.
wishes:
  # Questions
  - means: [explain]
    say: >
      why ..., wtf|huh ..., how come ..., what happened|happen|happening|wrong|went|broke ...,
      what going on, where <write>|<value>|<colour>|update ..., that wrong|weird|odd|strange ...,
      wrong|weird|odd|strange|unexpected, still <colour>|<stale> ..., <stale> @, not updated|updating ...,
      <stale> <value>|answer|result, reason, cause <stale> ...,
      diagnose|debug ..., not understand|get ..., who has ..., tell happened|why ...,
      @ up date,
      avoid|prevent this|that|it, how avoid|prevent, fix|solve problem|bug|anomaly|issue|this ..., solution|remedy|cure|suggest|suggestion|advice ...
  - means: [heal, restart, explain]
    say: fix
  - means: [heal, restart, read repair]
    say: repair
  - means: [term, explain]
    say: explain|explanation ...
  - means: [term]
    say: what is|are|does ..., define|definition|meaning ..., what mean ...
  - means: [help]
    say: >
      help ..., manual|instructions|docs|documentation|usage|man, keyboard|shortcut|hotkey|keybinding ...,
      commands|controls|menu, list|show|what|which commands|keys|controls, how work|use, what can do,
      what do, what now, what this, stuck|confused, cheat sheet, cheatsheet, legend|glossary, i lost,
      what symbol|colour|color mean, what looking at, what type|press, ls, h

  # The network
  - means: [heal]
    say: >
      heal ..., <mend> <network>|<partition>, <mend> <network> <partition>, <mend> <network> back,
      <mend> <network> @ @, <network> back|up|on|ok|normal|online|work|whole, <network> back up|on|normal,
      bring <network> back, bring <network> back up|online, back together, bring back together,
      reset|restart|reboot <network>, remove|end|undo|stop|clear|no|close|lift|delete|cancel <partition>,
      remove|end|undo|stop|clear|no <network> <partition>, no more <partition>, partition|split over,
      merge|join|unite|connect <network>|<partition>|together|everyone|everybody, talk again,
      all|everyone|everybody|them talk, whole, one cluster|<network> again, tear|take|knock down wall, reunite|unsplit|unpartition|uncut ...,
      glue|stitch|bridge|sew ..., connect|join|link|merge|plug all|everything|everyone|up|them|sides,
      back normal, <mend> <replica> <network>, everyone|everybody|all online, <network> good|fine|healthy again
  - means: [heal, restart]
    say: >
      reconnect|rejoin|replug|unisolate|reattach|unblock ..., connect, connect|plug back, plug in,
      join back|again, @ talk, let @ back
  - means: [restart, heal]
    say: >
      <revive>, <revive> up|back|again, <revive> <crash>|stopped|frozen, bring|come|get back,
      bring|come|get back up|online|life, bring back <crash>, @|<replica> back, @|<replica> up,
      back on|up|online, bring|start|power|spin up @, turn|switch|power on, turn|switch|power back on,
      start|resume|enable|unpause|reset @|<replica>, @ on, undo crash|kill, fix|mend|repair <crash>,
      fix|mend|restore everything|all, back life
  - means: [restart, heal, repair-now]
    say: fix|mend @|<replica>
  - means: [cut-link]
    say: >
      <cut>|<break> link|wire|cable|line|connection @ @, <cut>|<break> between @ @,
      <cut> <network> between @ @
  - means: [cut-link, pick-link]
    say: cut|sever|snip|break link|wire|line
  - means: [isolate]
    say: >
      <cut>, <cut> off|out|away|apart|rest|others|alone, <cut> off rest|others, <cut>|<break> <network>,
      <cut> off <network>, <cut> <network> #|half|group|side|part, <cut> #|half|group|side|part,
      <cut> # half|group|side|part, <cut> <network> # half|group|side|part, create|add|start <partition>,
      create|add|start <network> <partition>, divide, divide <network>, wall, wall off, build wall,
      <network> problem|trouble|fault, no <network>, @|<replica> offline|unreachable|alone,
      not talk|reach|hear|communicate ..., stop talk|communicate ..., # island|group|camp|team|side, pull plug|cable,
      @ @ /|vs|versus|against, airplane mode, go offline, disagree|diverge
  - means: [one-way]
    say: one way <network>|<cut>
  - means: [more-latency]
    say: >
      <slow> <network>|<message>, slow <network>|<message> down, <slow> @, slow @ down,
      slow <replica>, <more> <latency>, <more> <latency> <network>|<message>, lag, laggy ...,
      <latency> @, lag|delay <network>, <message> longer|later|late|ages|forever,
      <message> longer travel|arrive, long distance, far away|apart, further apart, <slow> <network> @ @, satellite|dialup|3g|2g ...
  - means: [less-latency]
    say: >
      <fast> <network>|<message>, speed <network>|<message> up, <fast> @, <less> <latency>,
      <less> <latency> <network>|<message>, <message> sooner|immediately, <message> arrive <fast>|sooner,
      rid <latency>, stop <latency>, too much <latency>, <network>|<message> too slow, fiber|fibre|lan,
      instant|instantly|instantaneous|snappy, no|less waiting, lan speed, same room|rack|building, closer together, local <network>
  - means: [latency]
    say: <latency>, <latency> <network>|<message>, <network>|<message> speed setting, distance
  - means: [message loss]
    say: >
      lose|loss|lost|lossy <message>|<network>, drop|dropped packet, random|randomly drop|lose ...,
      drop|lose some <message>, flaky|noisy|unreliable|unstable|spotty|lossy|patchy ...,
      <message> missing|vanish|disappear
  - means: [message loss 50%]
    say: drop|lose half, drop|lose half <message>, drop|lose every other|second <message>
  - means: [message loss 0%]
    say: no|stop|zero lose|loss|drop|dropping <message>, no|zero loss, reliable <network>
  - means: [messages]
    say: >
      drop|hold|deliver|duplicate|intercept|catch|discard|eat|block|delete|destroy|kill message|msg,
      message flight|transit|pending|queue, list|show|see|inspect message

  # Replicas
  - means: [stop]
    say: shut down, shutdown, stop @|<replica>, clean|graceful|gracefully stop|shutdown
  - means: [crash]
    say: >
      <crash>, <crash> <crash>, @|<replica> off, rip|bye|sigkill|unpower|brick|boom|zap @, chaos|sabotage|havoc ..., knock over,
      @|<replica> fire|burn|gone|explode, turn|switch|power|shut off @|<replica>,
      bring|knock|take|go down|out @|<replica>, power cut|outage|failure|loss, power off,
      pull plug @, pull|cut power, blow up, disable|explode|smash @|<replica>
  - means: [destroy]
    say: destroy, wipe|erase|lose|format disk, wipe|erase @|<replica>, disk failure|die|crash
  - means: [freeze]
    say: freeze|hang|pause|suspend|sleep|stall|frozen|unresponsive @|<replica>
  - means: [add-replica]
    say: >
      <add> <replica>, <add> # <replica>, add more|new|another|extra <replica>, add more # <replica>,
      grow|bigger|expand|enlarge|larger cluster, scale up|out, spin up <replica>, <add> copy
  - means: [remove-replica]
    say: >
      remove|delete|decommission|retire|drop @|<replica>, rid @|<replica>, fewer|less <replica>,
      shrink|smaller|leave cluster, scale down|in
  - means: [replicas 1]
    say: single <replica>, only|just one <replica>
  - means: [replicas]
    say: number|many|count <replica>|copy, cluster size, resize
  - means: [promote]
    say: promote|elect, @ primary|leader|master|boss, new primary|leader|master, failover @
  - means: [replace-replica]
    say: replace @|<replica>
  - means: [skew-clock]
    say: clock skew|drift|wrong|ahead|behind|off, clock @, skew @
  - means: [repair-now]
    say: repair|sync|synchronize|resync|refresh @|<replica>|now, resync, force sync|repair, catch up @
  - means: [run-until-converged]
    say: >
      converge|settle|agree, wait|until converge|settle|agree|sync|consistent|same|done|arrive ...,
      catch up, sync, sync up, skip ahead|wait|end|forward, jump ahead|end, finish, same <value> everywhere
  - means: [inspect]
    say: inspect|details|status|info|examine, inside @|<replica>

  # Data
  - means: [quorum]
    say: >
      strong|stronger|strongly|strict|full|immediate|more|always|real consistency, consistent,
      strongly consistent read, <fresh> read, always <fresh> ..., always <fresh> read ...,
      guarantee|ensure <fresh> ..., majority ..., quorum, quorum read write, quorum on|mode|enable,
      no|never|prevent|avoid|stop|fix|without|not <stale> ..., rid <stale> ..., wait most,
      r w n ..., always agree|same ..., up date ..., see own|latest write|<value>, safe|strict mode,
      ask|read most|more|several <replica>, correct|right answer ..., strong|strict|stricter,
      strong = consistency, # out #
  - means: [levels all]
    say: wait all|everyone|everybody, wait all|everyone|everybody ack|confirm|answer, consistency all,
      all|everyone|everybody ack|confirm|acknowledge|agree first|before ..., unanimous ...
  - means: [write level all]
    say: >
      write wait all|everyone|everybody, write all <replica>, write everywhere, synchronous|sync write, all|everyone|everybody ack|confirm,
      safe|safer|durable write
  - means: [read level all]
    say: read wait all|everyone|everybody, read|ask all, read|ask everyone|everybody|everywhere
  - means: [levels one]
    say: weak|weaker|less consistency, no|off|disable quorum, not wait
  - means: [write level]
    say: many ack|wait|confirm ..., tune|adjust consistency, wait more
  - means: [counter]
    say: count like|click|view, like counter, increment
  - means: [primary]
    say: one|single|with|have|use leader|master|boss, leader|master follower|slave
  - means: [siblings]
    say: >
      keep|store|save|preserve|retain both ..., keep all|every <value>|write|version, both <value>|version,
      keep <conflict> ..., keep everything, show both, multi|multiple <value>|version, not|never|no|stop|without lose|lost|overwrite ...
  - means: [conflict rule]
    say: >
      who|which win ..., <conflict> resolve|resolution|handle|rule|policy|strategy|mode|settle ...,
      merge <value>|write|<conflict>, tie break|breaker, tiebreak, winner
  - means: [last_write_wins, conflict rule]
    say: last|latest|newest|newer win ...
  - means: [write-typed]
    say: >
      own|custom|specific <value>, own|custom|specific <value> <write>|type|enter|choose,
      type|enter|edit|change|set|choose|pick|modify <value>|$, <write> own|custom|text|word|number|name
  - means: [write]
    say: >
      <write> *, update, say *, <write> new|next *, <write>|update <value>|$ new|next *, update <value>|$ *, new <value>,
      set|change|make|save|enter|send|add <value>|$ *, set|change|make|save|paint|turn|send <colour> *,
      <value>|$ = *, <write> <value>|$ = *, set|update|send|save|change|tell @ *, @ = *, <colour>
  - means: [read]
    say: >
      <read>, get, <read> back, get|check|show|see|view|look|print <value>|$, get|check @, look up,
      what <value>|$, what @ has|have|hold|say|see|think|know|store|return, <read> @ <value> has|hold,
      which <value>|$, <value> @, look|show|see|view|get @, what on|in|at @, current <value>|$
  - means: [delete]
    say: delete|remove|erase|clear|unset <value>|$|key
  - means: [client]
    say: >
      another|other|new|next|second|switch|change|add|different user|client|person|writer|reader|customer,
      someone|somebody else, # user|client|person|people|writer

  # Time
  - means: [undo]
    say: >
      undo ..., oops|whoops|oop|ops|mistake ..., ctrl|cmd|control z, back, go|take back, back last|step|move,
      take back last|action|move ..., revert|cancel ..., roll back, never mind, nevermind, not mean ...,
      scratch that, previous state
  - means: [redo]
    say: redo ..., ctrl|cmd y
  - means: [step-back]
    say: rewind ..., back time, step back|backward, backward, previous event|step, time travel
  - means: [step]
    say: step, step forward|through|once, single step, next event|tick|frame, tick, advance, frame by frame
  - means: [pause]
    say: >
      pause|unpause, pause|stop|freeze|halt|hold|start|resume|unfreeze <clock>|<run>|everything|all|world|it,
      halt, hold|hang on, hold still, wait, wait|one|just second|moment|sec|minute, stop moving, stand still,
      stop now|please, take a break, brb, start, play, run, go, keep going|running, proceed
  - means: [tell-on, pause]
    say: continue, go|carry on, next, what next, play|run|start|tell script|story, begin
  - means: [slower]
    say: >
      slow|slower|slowly, slow down, slow|slower <clock>, slow <clock> down, too fast|quick, slowmo|slomo,
      slow mo, half speed, bullet time, not keep up ..., not follow ..., more time, less|lower|reduce|decrease speed, not so fast
  - means: [faster]
    say: >
      <fast>, speed|hurry up, <fast> <clock>, speed <clock> up, too slow, fast forward, 2x|x2|4x|5x|10x|ff, get on with it,
      more|higher|increase|double speed, turbo|warp|boring ..., skip, too long
  - means: [replay]
    say: replay, again, watch|play|see|show again, repeat, rerun, instant replay
  - means: [start-over]
    say: >
      start|begin over|again|fresh|afresh|anew|scratch|beginning, reset, restart|reboot <run>|everything|all,
      from scratch, clean slate, fresh start, clear|wipe everything|all, back start|beginning, new <run>,
      from top, blank slate|page, try again, do over, clear|blank|wipe|reload, fresh <run>, undo all|everything,
      reset default|initial|original|beginning|start, factory reset, restart beginning|scratch

  # The screen and the program
  - means: [course]
    say: >
      <course>, teach|learn|tutorial|beginner ..., first|start|begin|open|next|list <course>,
      start|begin|open first <course>, <course> #, <course> guided, chapter #, 101, for dummies, i beginner|student, i new, get|getting started, first time,
      where start|begin, show around|ropes, walk through
  - means: [open-preset]
    say: >
      <example>, <example> <stale>|<conflict>|<partition>|lost ..., <example> list|open|load|browse|more|other|pick|choose|ready|famous|real|built ...,
      open|load|browse, open|load file, something else, show something, real world|life ..., interesting|cool|famous|classic ...,
      ready made, premade|prebuilt|canned|builtin, what else, case study, use case
  - means: [game]
    say: game|minigame|puzzle|challenge ..., want play, play level, fun, score, let us play, lets play, mission|quest
  - means: [practice, course]
    say: quiz|exercise|practice|practise|homework ..., test me|myself|knowledge, ask question
  - means: [save]
    say: >
      save|export|download|bookmark|persist, save|export|download|store|keep|write file|disk|work|progress|yaml ...,
      save|keep|store|remember later|tomorrow|class ..., keep|store <run>, share student|class|file ...,
      ctrl|cmd s, checkpoint
  - means: [copy-command]
    say: share, share|copy|send|get link|url, share|send friend|colleague ..., permalink|url
  - means: [screenshot]
    say: screenshot ..., picture|image|photo|svg|png|snapshot, picture|image|svg|png save|export, capture|print screen
  - means: [record]
    say: video|gif|movie|screencast, record video|gif|screen
  - means: [keep]
    say: >
      keep|apply|adopt|accept, keep|apply|adopt|accept|use fix|solution|remedy, use this|that,
      keep|apply|use right side
  - means: [compare]
    say: compare|comparison ..., side by side, before after, difference|diff
  - means: [timeline]
    say: >
      timeline|diagram ..., history, history view|message|write, over time, past, sequence chart, order event, what order ..., who talk ..., message flow, arrow, trace,
      who sent|said ...
  - means: [events]
    say: event, event|operation list|log|all, list write|read, audit, show|view|see|open log, what happened so far
  - means: [metrics]
    say: stats|statistics|graph|chart|plot|metric|dashboard ..., numbers, many <stale>|lost ..., performance
  - means: [traffic]
    say: >
      many|lots|random|automatic|continuous|auto write|read|request|user|client ..., generate|add|more load|traffic,
      stress|benchmark ..., load test, autopilot
  - means: [settings]
    say: option|preference|preferences|config|configure|configuration|parameter|tune|tweak|setup|prefs, open|edit setting
  - means: [theme light]
    say: light|white|bright mode|theme|background, too dark
  - means: [theme dark]
    say: dark|black|night mode|theme|background, too bright
  - means: [quit]
    say: >
      quit|exit|bye|goodbye|leave|logout, close|end program|app|laggard|window, get me out, let me out,
      i done, done, enough, wq|qa, ctrl c|q, stop|kill|terminate program|app|laggard,
      stop the program|app, get out, close, i am|is finished, back shell|terminal, log|sign out, bye bye, good bye
  - means: [pick]
    say: "@, select|pick|choose|switch|focus|move|click|visit|go|jump @"
