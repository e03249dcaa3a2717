cy-diaz.part1.yaml: 9
cy-diaz.part2.yaml: 2
cy-diaz.part3.yaml: 4
