name: Feature request
description: Suggest something that Concord should do.
labels: [enhancement]
body:
  - type: textarea
    id: problem
    attributes:
      label: Problem
      description: What does your application need to do, and what prevents that today?
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: Proposal
      description: What should Concord do? Mention any workaround that you use now.
