title: A step comes at its time, or at once if that time has passed
script:
  - {say: First., claim: {elapsed: {at_most: 0s}}}
  - {say: Second., at: 1s, claim: {elapsed: {at_least: 1s, at_most: 1s}}}
  - {say: Third., after: 1500ms, claim: {elapsed: {at_least: 2500ms, at_most: 2500ms}}}
  - {say: Fourth., at: 2s, claim: {elapsed: {at_least: 2500ms, at_most: 2500ms}}}
