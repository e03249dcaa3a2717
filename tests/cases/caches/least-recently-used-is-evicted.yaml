title: A full cache evicts the least recently used entry
cache: {latency: 1ms, capacity: 2}
data: {price: 10, stock: 5, size: 3}
script:
  - read: {key: price}
  - read: {key: stock}
  - read: {key: price}
  - read: {key: size}
  - pause: 20ms
expect: [{cache: price, holds: 10}, {cache: stock, holds: null}, {cache: size, holds: 3}]
