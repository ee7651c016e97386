name: Bug report
description: The client, a helper or the command redis-native does something wrong.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        **This report is public, so leave out passwords and private keys.** Do not paste `client.options`, an env file or a `redis.conf` as it is.

        In an outage, start with [If calls fail](https://github.com/jambonz/redis-native/blob/main/docs/troubleshooting.md#if-calls-fail).
        Report a vulnerability [privately](https://github.com/jambonz/redis-native/blob/main/SECURITY.md#reporting-a-vulnerability).
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the error's code and message, and the steps or a small program that show the problem.
    validations:
      required: true
  - type: textarea
    id: versions
    attributes:
      label: Versions
      description: If you installed this package from a tarball, give the tarball's file name.
      value: |
        - This package:
        - Node.js:
        - Redis or Valkey, with or without Sentinels:
        - Operating system and CPU:
        - The jambonz app, if any:
    validations:
      required: true
  - type: textarea
    id: doctor
    attributes:
      label: Doctor's report
      description: >-
        [Run `redis-native doctor`](https://github.com/jambonz/redis-native/blob/main/docs/doctor.md#run-it) with the app's settings.
        The report shows your servers' addresses, so replace any that must stay private.
      render: text
  - type: textarea
    id: trace
    attributes:
      label: The client's trace
      description: >-
        Start the app with `NODE_DEBUG=redis-native`, and paste its standard error from the time of the problem.
        The trace contains addresses, but no passwords, keys or values. The app's own output may contain them, so check it.
      render: text
