ben-roy.part1.yaml: 7
ben-roy.part2.yaml: 6
ben-roy.part3.yaml: 10
