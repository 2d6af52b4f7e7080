//! The work of `bench/ping-pong.ts` in madsim. Its arguments are the seeds and the round trips.
use madsim::{net::Endpoint, runtime::Runtime, time};
use std::{net::SocketAddr, time::Duration};

const SECOND: Duration = Duration::from_secs(1);
const REQUEST: u64 = 1;
const REPLY: u64 = 2;

async fn echo(address: SocketAddr) {
    let endpoint = Endpoint::bind(address).await.unwrap();
    let mut bytes = [0; 8];
    while let Ok((_, caller)) = endpoint.recv_from(REQUEST, &mut bytes).await {
        endpoint.send_to(caller, REPLY, &bytes).await.unwrap();
    }
}

async fn ping(address: SocketAddr, peer: SocketAddr, round_trips: u64) {
    let endpoint = Endpoint::bind(address).await.unwrap();
    time::sleep(SECOND).await;
    let mut bytes = [0; 8];
    for number in 0..round_trips {
        endpoint.send_to(peer, REQUEST, &number.to_le_bytes()).await.unwrap();
        time::timeout(SECOND, endpoint.recv_from(REPLY, &mut bytes)).await.unwrap().unwrap();
        assert_eq!(u64::from_le_bytes(bytes), number);
    }
}

fn main() {
    let [seeds, round_trips] = [1, 2].map(|i| std::env::args().nth(i).unwrap().parse().unwrap());
    let [n1, n2] = [1, 2].map(|host| SocketAddr::from(([10, 0, 0, host], 1)));
    for seed in 1..=seeds {
        let runtime = Runtime::with_seed_and_config(seed, Default::default());
        let node_at = |address: SocketAddr| runtime.create_node().ip(address.ip()).build();
        node_at(n2).spawn(echo(n2));
        runtime.block_on(node_at(n1).spawn(ping(n1, n2, round_trips))).unwrap();
    }
}
