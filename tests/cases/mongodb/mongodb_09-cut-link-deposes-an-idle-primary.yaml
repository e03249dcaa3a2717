title: One cut link deposes an idle primary, but only once
system: mongodb
network: {latency: 2ms}
script:
  - pause: 4s
  - partition: {between: [a, c]}
  - {until: {primary: c}, within: 20s}
  - {pause: 15s, claim: {primary: c}}
  - {pause: 15s, claim: {primary: c}}
  - {pause: 15s, claim: {primary: c}}
# never says: in term 3
