name: Bug report
description: causeway does not do what the manual says.
body:
  - type: markdown
    attributes:
      value: |
        `docs/reference/known-issues.md` lists the known faults and their workarounds. For a vulnerability, follow `SECURITY.md` instead.

        Remove tokens, keys, invitations and personal data from everything that you paste.
  - type: textarea
    id: fault
    attributes:
      label: What happened, and what did you expect?
      description: Include the error code, and say whether data was lost.
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: Steps to reproduce
      description: Commands or a short program, if possible against `causeway dev`. For a failed test, give its name and seed.
    validations:
      required: true
  - type: textarea
    id: versions
    attributes:
      label: Versions
      description: The output of `causeway version`, the operating system, and the versions of the client and the framework.
    validations:
      required: true
  - type: textarea
    id: cluster
    attributes:
      label: Cluster
      description: The number of core nodes, edges and regions, the configuration, and any recent outage, restore or upgrade.
  - type: textarea
    id: logs
    attributes:
      label: Status and logs
      description: The output of `causeway status`, and the nodes' logs around the fault.
      render: text
