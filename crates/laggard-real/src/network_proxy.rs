//! The network between the servers. All their traffic goes through a proxy, which delays and cuts each
//! directed link by the model's own rules. After a cut, packets are as late as under TCP.

use std::{
    collections::BTreeSet,
    io::{self, Read as _, Write as _},
    net::{Shutdown, SocketAddr, TcpListener, TcpStream},
    sync::{
        Arc, Condvar, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, Ordering},
        mpsc::{self, Receiver, Sender},
    },
    thread::{self, JoinHandle},
    time::{Duration, Instant},
};

use laggard_sim::{
    NodeId, RandomPurpose, Seed, SimTime,
    action::{AdminTask, Command, HealTarget, SettingChange},
    net::{ActivePartitions, Network},
    scenario::Scenario,
};

use crate::{
    clock::now,
    run_environment::{RunEnvironment, calling_node},
};

/// The time after which TCP sends a packet again; it doubles each time. Linux has 200 ms (`TCP_RTO_MIN`) and
/// the round trip; measured.
const RETRANSMIT_TIMEOUT: Duration = Duration::from_millis(208);
/// The same for the first packet of a connection (`TCP_TIMEOUT_INIT`).
const FIRST_RETRANSMIT_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub struct NetworkProxy {
    state: Mutex<ProxyState>,
    /// The proxy's listeners: addresses and threads.
    listeners: Mutex<Vec<(SocketAddr, JoinHandle<()>)>>,
    closed: AtomicBool,
    changed: Condvar,
    seed: Seed,
}

#[derive(Debug)]
struct ProxyState {
    network: Network,
    partitions: ActivePartitions,
    /// The servers that do not reach etcd. A server's link to itself is its link to etcd.
    without_etcd: BTreeSet<NodeId>,
    /// Packets so far.
    packet_count: u64,
}

impl ProxyState {
    fn blocks(&self, from: NodeId, to: NodeId) -> bool {
        self.partitions.blocks(from, to) || from == to && self.without_etcd.contains(&from)
    }
}

/// One direction between two servers.
type DirectedLink = (NodeId, NodeId);

/// Bytes on their way; `None` is the end of the stream.
struct Packet {
    sent_at: Instant,
    delay: Duration,
    bytes: Vec<u8>,
}

impl NetworkProxy {
    pub fn new(scenario: &Scenario) -> Self {
        let partitions = ActivePartitions::new(scenario.replicas.len());
        let links = ProxyState {
            network: scenario.network.clone(),
            partitions,
            without_etcd: BTreeSet::new(),
            packet_count: 0,
        };
        Self {
            state: Mutex::new(links),
            listeners: Mutex::default(),
            closed: AtomicBool::new(false),
            changed: Condvar::new(),
            seed: scenario.seed,
        }
    }

    fn lock_state(&self) -> MutexGuard<'_, ProxyState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// True if a partition blocks either direction.
    pub fn is_cut(&self, one: NodeId, other: NodeId) -> bool {
        let partitions = &self.lock_state().partitions;
        partitions.blocks(one, other) || partitions.blocks(other, one)
    }

    /// Executes a command about links; false for any other command.
    pub fn execute(&self, command: &Command) -> bool {
        let mut links = self.lock_state();
        match command {
            Command::Partition { name, shape } => {
                links
                    .partitions
                    .start(name.clone(), shape.clone(), SimTime::ZERO);
            }
            Command::Heal(target) => {
                let all = links.partitions.active().iter();
                let healed = all.filter(|partition| match target {
                    HealTarget::All => true,
                    HealTarget::One(id) => partition.id == *id,
                    HealTarget::Named(name) => partition.name.as_ref() == Some(name),
                });
                let healed: Vec<_> = healed.map(|partition| partition.id).collect();
                for id in healed {
                    links.partitions.heal(id);
                }
            }
            Command::Admin(node, order) if order.task == AdminTask::CutEtcd => {
                links.without_etcd.insert(*node);
            }
            Command::Admin(node, order) if order.task == AdminTask::HealEtcd => {
                links.without_etcd.remove(node);
            }
            Command::SetLink { scope, change } => links.network.change(*scope, change),
            Command::Set(SettingChange::LatencyPercent(percent)) => {
                links.network.latency_percent = *percent;
            }
            _ => return false,
        }
        self.changed.notify_all();
        true
    }

    /// Listens for the others at the address that each server announces.
    pub fn listen(
        self: &Arc<Self>,
        environment: &RunEnvironment,
        nodes: usize,
        port: u16,
    ) -> io::Result<()> {
        for node in (0..nodes).map(NodeId::at) {
            let own = environment.server_address(node, port);
            self.accept_at(
                environment.proxy_address(node, port),
                move |proxy, stream| {
                    if let (Some(from), Ok(there)) =
                        (calling_node(&stream), TcpStream::connect(own))
                    {
                        drop(proxy.connect((from, node), &stream, &there));
                    }
                },
            )?;
        }
        Ok(())
    }

    /// Listens at an address for each pair of servers. A server learns of a call only when the link is whole:
    /// MariaDB speaks first, and would not wait for the heal.
    pub fn listen_by_link(
        self: &Arc<Self>,
        environment: &RunEnvironment,
        nodes: usize,
        port: u16,
    ) -> io::Result<()> {
        let all = || (0..nodes).map(NodeId::at);
        for (from, to) in all().flat_map(|from| all().map(move |to| (from, to))) {
            let own = environment.server_address(to, port);
            self.accept_at(
                environment.link_address(from, to, port),
                move |proxy, stream| {
                    let proxy = Arc::clone(proxy);
                    thread::spawn(move || {
                        let request = Packet {
                            sent_at: now(),
                            delay: Duration::ZERO,
                            bytes: Vec::new(),
                        };
                        proxy.wait((from, to), &request, FIRST_RETRANSMIT_TIMEOUT);
                        // After the end, the address may belong to another run.
                        if !proxy.closed.load(Ordering::Relaxed) {
                            drop(
                                TcpStream::connect(own)
                                    .and_then(|it| proxy.connect((from, to), &stream, &it)),
                            );
                        }
                    });
                },
            )?;
        }
        Ok(())
    }

    fn accept_at(
        self: &Arc<Self>,
        address: SocketAddr,
        on_call: impl Fn(&Arc<Self>, TcpStream) + Send + 'static,
    ) -> io::Result<()> {
        let listener = TcpListener::bind(address)?;
        let proxy = Arc::clone(self);
        let thread = thread::spawn(move || {
            for stream in listener
                .incoming()
                .flatten()
                .take_while(|_| !proxy.closed.load(Ordering::Relaxed))
            {
                on_call(&proxy, stream);
            }
        });
        self.listeners
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .push((address, thread));
        Ok(())
    }

    /// Gives the addresses back.
    pub fn close(&self) {
        self.closed.store(true, Ordering::Relaxed);
        self.lock_state().without_etcd.clear();
        self.execute(&Command::Heal(HealTarget::All));
        for (address, proxy) in self
            .listeners
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .drain(..)
        {
            // A listener notices the end only at its next connection.
            drop(TcpStream::connect(address));
            drop(proxy.join());
        }
    }

    fn connect(
        self: &Arc<Self>,
        (from, to): DirectedLink,
        here: &TcpStream,
        there: &TcpStream,
    ) -> io::Result<()> {
        let first = self
            .lock_state()
            .blocks(from, to)
            .then_some(FIRST_RETRANSMIT_TIMEOUT);
        for (link, source, target, first) in [
            ((from, to), here, there, first),
            ((to, from), there, here, None),
        ] {
            let (packets, arriving) = mpsc::channel();
            let wires = Arc::clone(self);
            let source = source.try_clone()?;
            let target = target.try_clone()?;
            target.set_nodelay(true)?;
            let sender = Arc::clone(self);
            thread::spawn(move || sender.send(link, source, &packets));
            thread::spawn(move || wires.deliver(link, target, &arriving, first));
        }
        Ok(())
    }

    fn send(&self, link: DirectedLink, mut source: TcpStream, packets: &Sender<Packet>) {
        let mut buffer = vec![0; 1 << 14];
        loop {
            let read = source.read(&mut buffer).unwrap_or(0);
            let sent_at = now();
            let delay = self.delay(link);
            let bytes = buffer[..read].to_vec();
            if packets
                .send(Packet {
                    sent_at,
                    delay,
                    bytes,
                })
                .is_err()
                || read == 0
            {
                return;
            }
        }
    }

    /// `first`: the time before the first packet is sent again, if the connection began during a cut.
    fn deliver(
        &self,
        link: DirectedLink,
        mut target: TcpStream,
        arriving: &Receiver<Packet>,
        mut first: Option<Duration>,
    ) {
        for packet in arriving {
            self.wait(
                link,
                &packet,
                first
                    .take()
                    .unwrap_or(RETRANSMIT_TIMEOUT + 2 * packet.delay),
            );
            if packet.bytes.is_empty() {
                drop(target.shutdown(Shutdown::Write));
            } else if target.write_all(&packet.bytes).is_err() {
                drop(target.shutdown(Shutdown::Both));
                return;
            }
        }
    }

    fn delay(&self, (from, to): DirectedLink) -> Duration {
        let mut links = self.lock_state();
        links.packet_count += 1;
        if from == to {
            return Duration::ZERO;
        }
        let mut stream = self
            .seed
            .stream(RandomPurpose::MessageFate, [links.packet_count, 0]);
        let profile = links.network.profile(from, to);
        let delay = profile
            .delay
            .sample(&mut stream)
            .scaled(links.network.latency_percent);
        // TCP sends lost packets again, so they are late.
        let lost = (0..10).take_while(|_| stream.hits(profile.loss)).count();
        Duration::from_nanos(delay.0) + RETRANSMIT_TIMEOUT * ((1 << lost) - 1)
    }

    /// Waits until the packet arrives. If it meets a cut, TCP sends it again after the heal.
    fn wait(&self, (from, to): DirectedLink, packet: &Packet, again: Duration) {
        let mut due = packet.sent_at + packet.delay;
        loop {
            thread::sleep(due.saturating_duration_since(now()));
            let blocked = |links: &mut ProxyState| links.blocks(from, to);
            if !blocked(&mut self.lock_state()) {
                return;
            }
            drop(self.changed.wait_while(self.lock_state(), blocked));
            let healed = now();
            let mut after = again;
            while packet.sent_at + after < healed {
                after *= 2;
            }
            due = packet.sent_at + after + packet.delay;
        }
    }
}
