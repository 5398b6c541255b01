openapi: 3.1.0
info:
  title: Leasehold HTTP API
  version: "1"
  description: >-
    The API of `leasehold node`; http.md explains how to use it. Requests with unknown fields or query parameters are rejected,
    except that a renewal ignores the query.
    Later versions may add fields to responses, so ignore those that you do not know.


    An optional field of a request may be null, except a revocation's token. Fencing tokens stay below 2^53 until about the year 2240 unless you
    raise `fencing-token-floor`, so JavaScript reads them exactly.
servers:
  - url: "{scheme}://{address}"
    variables:
      scheme: {enum: [http, https], default: http}
      address: {default: "127.0.0.1:8081"}
security: [{token: []}]

paths:
  /leases/{name}/acquire:
    parameters:
      - {$ref: "#/components/parameters/name"}
    post:
      operationId: acquire
      summary: Acquire a lease
      description: >-
        With `"renewal": "caller"`, each request or `requestId` is a separate holder, and the lease expires unless the caller renews it.
        With `"renewal": "node"`, this node renews the lease until it is released, even after the caller has gone.
        A caller that disconnects leaves the queue, unless it has sent a `requestId`.
        With node renewal, a later release by the same owner ends the acquire, and acquiring a held lease again keeps its TTL and value.


        With node renewal, repeat an acquire whose response is lost. To give it up, close its connection, and then release.
        A release without a response can still end a later grant, so acquire again under another owner.


        A disconnect can go unnoticed for 25 s or longer if the caller's host vanishes, or it has pipelined over 8 KiB.
        With node renewal, a grant to such a caller stays held.


        With caller renewal, each hold or waiter uses a session. Acquires without an identity get 503 while the store has
        20,000 sessions of any kind.


        With caller renewal and no `requestId`, `validMillis` is 0.8 times the sum of the TTL and the time waited,
        because clocks also drift during the wait. After a wait of four TTLs that deadline has passed, although the
        store keeps the hold for a full TTL from the grant. Such a waiter loses its place when its member stops. A grant
        that no caller receives expires after its TTL. Polling is cheap, because after the first denial a member
        responds from one linearizable read.


        Listings name the member that granted a hold, as `IDENTITY/MEMBER` if the caller has an identity. `/events`
        reports the grant and the end of a hold, but no `lost` event, and `?owner=` does not show it as alive.


        An identity can reclaim only its own leases, and only with caller renewal. With node renewal, a request for the
        lease and owner of another identity gets 403.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AcquireRequest"}
      responses:
        "200":
          description: The lease was granted, another holder has it, or a release by the same owner has ended the acquire.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AcquireResult"}
        "409": {$ref: "#/components/responses/NoReplica"}
        "4XX": {$ref: "#/components/responses/Rejected"}
        "5XX": {$ref: "#/components/responses/Failed"}

  /leases/{name}/renew:
    parameters:
      - {$ref: "#/components/parameters/name"}
    post:
      operationId: renew
      summary: Renew a hold, on any member
      description: >-
        After a 503 or a timeout, keep the previous deadline and retry on any member.


        A renewal or release takes one commit, which it shares with concurrent requests. It takes two if another member
        has just served the same hold.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/RenewRequest"}
      responses:
        "200":
          description: Whether the hold is still valid.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RenewResult"}
        "409": {$ref: "#/components/responses/NoReplica"}
        "4XX": {$ref: "#/components/responses/Rejected"}
        "5XX": {$ref: "#/components/responses/Failed"}

  /leases/{name}/release:
    parameters:
      - {$ref: "#/components/parameters/name"}
    post:
      operationId: release
      summary: Release a lease
      description: >-
        A release by `owner` also ends the acquires with node renewal that this node has read before it,
        from the same owner and identity. After a response with status 200, none of them leaves the owner with the lease.
        It ends those that wait for admission even if it gets 403 or 503.
        Requests on different connections can arrive in any order,
        so close the connection of an acquire that you give up.


        An identity that releases by `owner` outside its `client-prefixes` gets `"released": false`, regardless of the holder.


        An ended acquire responds with `"acquired": false` if it was waiting for admission or in the queue. If it was
        being granted, it gets 503 with `indeterminate`, or a grant that the release then ends.


        A request arrives when the node has read its last byte, and a pipelined request after the response to the one
        before it. Each node has its own order, and so has each identity. Reads and acquires with caller renewal are not
        ordered with requests in progress.


        The token of `--http-token-file` has an order of its own, but shares the grant of an identity that uses the same
        owner. A release by either caller ends that grant. It does not end an acquire of the other caller that has yet
        to start, and it gets 503 if a later acquire of the other caller has started first.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ReleaseRequest"}
      responses:
        "200":
          description: Whether the lease was released.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ReleaseResult"}
        "409": {$ref: "#/components/responses/NoReplica"}
        "4XX": {$ref: "#/components/responses/Rejected"}
        "5XX": {$ref: "#/components/responses/Failed"}

  /leases/{name}:
    parameters:
      - {$ref: "#/components/parameters/name"}
    get:
      operationId: getLease
      summary: Read a lease
      security: [{}, {token: []}]
      parameters:
        - {$ref: "#/components/parameters/owner"}
        - {$ref: "#/components/parameters/checkpoint"}
      responses:
        "200":
          description: The store's view or, with `owner`, that owner's view on this node.
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: "#/components/schemas/Lease"}
                  - {$ref: "#/components/schemas/OwnerView"}
        "4XX": {$ref: "#/components/responses/Rejected"}
        "5XX": {$ref: "#/components/responses/Failed"}
    head:
      operationId: headLease
      summary: Like GET, without the body
      security: [{}, {token: []}]
      parameters:
        - {$ref: "#/components/parameters/owner"}
        - {$ref: "#/components/parameters/checkpoint"}
      responses:
        default: {$ref: "#/components/responses/Head"}
    delete:
      operationId: revoke
      summary: Revoke a lease
      description: >-
        The lease stays held until its holder gives it up or it expires, unless `unsafe` is true.


        Until then, the revoked owner's own acquires wait too. A revocation ends one grant, and withdraws no acquire. An
        earlier acquire, even by the revoked owner, can thus be granted afterwards, with a new fencing token. Without
        `token`, a revocation ends the grant that it finds when it runs, which can be a later one.


        The token and the reason may also be in a JSON or URL-encoded body, as `token` or `fencingToken`, and `reason`.
        Any other body or field gets 400 and changes nothing, and so do a null or empty token, and values that disagree.
      parameters:
        - {$ref: "#/components/parameters/reason"}
        - {$ref: "#/components/parameters/token"}
        - {$ref: "#/components/parameters/unsafe"}
      responses:
        "200":
          description: Whether there was such a hold.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RevokeResult"}
        "4XX": {$ref: "#/components/responses/Rejected"}
        "5XX": {$ref: "#/components/responses/Failed"}

  /leases:
    get:
      operationId: getLeases
      summary: List held leases
      description: >-
        Without parameters, returns all leases. Otherwise returns one page in UTF-8 byte order; a short page is the last.


        A response is one linearizable read, except that a page that spans several of an identity's prefixes is one read
        for each.
      security: [{}, {token: []}]
      parameters:
        - {$ref: "#/components/parameters/prefix"}
        - {$ref: "#/components/parameters/after"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        "200":
          description: The leases.
          content:
            application/json:
              schema: {type: array, items: {$ref: "#/components/schemas/Lease"}}
        "4XX": {$ref: "#/components/responses/Rejected"}
        "5XX": {$ref: "#/components/responses/Failed"}
    head:
      operationId: headLeases
      summary: Like GET, without the body
      security: [{}, {token: []}]
      parameters:
        - {$ref: "#/components/parameters/prefix"}
        - {$ref: "#/components/parameters/after"}
        - {$ref: "#/components/parameters/limit"}
      responses:
        default: {$ref: "#/components/responses/Head"}

  /events:
    get:
      operationId: watch
      summary: Stream lease events and leader changes
      security: [{}, {token: []}]
      parameters:
        - {$ref: "#/components/parameters/prefix"}
      responses:
        "200":
          description: Server-sent events. Each `data` line is an `Event`; comment lines are heartbeats.
          content:
            text/event-stream:
              schema: {type: string}
              x-data-schema: {$ref: "#/components/schemas/Event"}
        "4XX": {$ref: "#/components/responses/Rejected"}
        "5XX": {$ref: "#/components/responses/Failed"}

  /status:
    get:
      operationId: getStatus
      summary: Read this node's status
      security: [{}, {token: []}]
      parameters:
        - {$ref: "#/components/parameters/tolerance"}
      responses:
        "200":
          description: This node's view of itself and the cluster.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Status"}
        "409": {$ref: "#/components/responses/NoReplica"}
        "4XX": {$ref: "#/components/responses/Rejected"}
        "5XX": {$ref: "#/components/responses/Failed"}
    head:
      operationId: headStatus
      summary: Like GET, without the body
      security: [{}, {token: []}]
      parameters:
        - {$ref: "#/components/parameters/tolerance"}
      responses:
        default: {$ref: "#/components/responses/Head"}

  /:
    get:
      operationId: getRoot
      summary: The same as /status
      security: [{}, {token: []}]
      parameters:
        - {$ref: "#/components/parameters/tolerance"}
      responses:
        "200":
          description: This node's view of itself and the cluster.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Status"}
        "409": {$ref: "#/components/responses/NoReplica"}
        "4XX": {$ref: "#/components/responses/Rejected"}
        "5XX": {$ref: "#/components/responses/Failed"}
    head:
      operationId: headRoot
      summary: Like GET, without the body
      security: [{}, {token: []}]
      parameters:
        - {$ref: "#/components/parameters/tolerance"}
      responses:
        default: {$ref: "#/components/responses/Head"}

  /health:
    get:
      operationId: getHealth
      summary: Readiness probe
      security: []
      responses:
        "200":
          description: The node is serving.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Health"}
        "4XX": {$ref: "#/components/responses/Rejected"}
        "503":
          description: The node is not serving.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Health"}
        "5XX": {$ref: "#/components/responses/Failed"}
    head:
      operationId: headHealth
      summary: Like GET, without the body
      security: []
      responses:
        default: {$ref: "#/components/responses/Head"}

  /live:
    get:
      operationId: getLiveness
      summary: Liveness probe
      security: []
      responses:
        "200":
          description: The node needs no restart, though it may not be serving.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Health"}
        "4XX": {$ref: "#/components/responses/Rejected"}
        "503":
          description: The node needs a restart.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Health"}
        "5XX": {$ref: "#/components/responses/Failed"}
    head:
      operationId: headLiveness
      summary: Like GET, without the body
      security: []
      responses:
        default: {$ref: "#/components/responses/Head"}

  /metrics:
    get:
      operationId: getMetrics
      summary: Read all meters
      security: []
      responses:
        "200":
          description: The Prometheus text format.
          content:
            text/plain:
              schema: {type: string}
        "4XX": {$ref: "#/components/responses/Rejected"}
        "5XX": {$ref: "#/components/responses/Failed"}
    head:
      operationId: headMetrics
      summary: Like GET, without the body
      security: []
      responses:
        default: {$ref: "#/components/responses/Head"}

  /transfer:
    post:
      operationId: transferLeadership
      summary: Transfer leadership
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/TransferRequest"}
      responses:
        "200":
          description: Whether that member is now the leader.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/TransferResult"}
        "409": {$ref: "#/components/responses/NoReplica"}
        "4XX": {$ref: "#/components/responses/Rejected"}
        "5XX": {$ref: "#/components/responses/Failed"}

  /members:
    post:
      operationId: addMember
      summary: Add a member, or replace one that lost its data directory
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AddMemberRequest"}
      responses:
        "200":
          description: This node's view of itself and the cluster.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Status"}
        "409": {$ref: "#/components/responses/NoReplica"}
        "4XX": {$ref: "#/components/responses/Rejected"}
        "5XX": {$ref: "#/components/responses/Failed"}

  /members/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
    delete:
      operationId: removeMember
      summary: Remove a member
      responses:
        "200":
          description: This node's view of itself and the cluster.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Status"}
        "409": {$ref: "#/components/responses/NoReplica"}
        "4XX": {$ref: "#/components/responses/Rejected"}
        "5XX": {$ref: "#/components/responses/Failed"}

  /digest:
    get:
      operationId: getDigest
      summary: Compute this replica's digest
      security: [{}, {token: []}]
      parameters:
        - {$ref: "#/components/parameters/at"}
      responses:
        "200":
          description: Digests at one index are equal on all members.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Digest"}
        "409": {$ref: "#/components/responses/NoReplica"}
        "4XX": {$ref: "#/components/responses/Rejected"}
        "5XX": {$ref: "#/components/responses/Failed"}
    head:
      operationId: headDigest
      summary: Like GET, without the body
      security: [{}, {token: []}]
      parameters:
        - {$ref: "#/components/parameters/at"}
      responses:
        default: {$ref: "#/components/responses/Head"}

  /snapshot:
    post:
      operationId: takeSnapshot
      summary: Take a snapshot on this member
      responses:
        "200":
          description: The newest snapshot.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Snapshot"}
        "409": {$ref: "#/components/responses/NoReplica"}
        "4XX": {$ref: "#/components/responses/Rejected"}
        "5XX": {$ref: "#/components/responses/Failed"}

  /backup:
    get:
      operationId: downloadBackup
      summary: Download a backup
      description: >-
        A member sends one backup at a time, over HTTP and its client port together.
        Up to eight more requests wait for at most two minutes; the others get 503.
        It disconnects a reader that stalls for a minute, and deletes its copy.
      responses:
        "200":
          description: The backup. It is incomplete if it is shorter than Content-Length.
          headers:
            Leasehold-Backup-Leases: {required: true, schema: {type: integer, format: int64}}
            Leasehold-Backup-Index: {required: true, schema: {type: integer, format: int64}}
            Leasehold-Backup-Majority-Confirmed:
              description: If false, the backup may lack acknowledged changes.
              required: true
              schema: {type: boolean}
          content:
            application/zip:
              schema: {type: string, format: binary}
        "409": {$ref: "#/components/responses/NoReplica"}
        "4XX": {$ref: "#/components/responses/Rejected"}
        "5XX": {$ref: "#/components/responses/Failed"}

components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: >-
        The content of `--http-token-file`, or a token in `--http-identities-file`. A node without TLS on loopback may have none.
        Where an operation shows the token as optional, only `--http-protect-reads=false` makes it so. That flag cannot be
        combined with identities. Send the token with open reads too, so that they do not share the budgets of callers without one.


        An identity needs one of its `client-prefixes` to acquire, read or release a lease by its owner. Lists and `/events` need a
        prefix that overlaps the requested one, and leave other leases out. Any valid token may read `/status`, and renew or release
        with a `holdId`. A revocation needs `client-revokers` and the prefix, or `client-admins`. `/transfer`, `/members`, `/digest`,
        `/snapshot` and `/backup` need `client-admins`.


        When a token is removed from the identities file, its event streams end within 10 s. Requests in progress
        complete, and waiters keep their places. Once an identity has no token left, its requests that wait for
        admission get 401. Its acquires with node renewal get 401 instead of a grant, which the node releases.

  parameters:
    name:
      name: name
      in: path
      required: true
      description: The lease's name, of at most 512 bytes of UTF-8. Write `/` as `%2F`; a plain `/` also works, for proxies that decode it.
      schema: {type: string}
    owner:
      name: owner
      in: query
      description: Returns this owner's view of a lease that this node renews.
      schema: {type: string}
    checkpoint:
      name: checkpoint
      in: query
      description: Adds the lease's checkpoint, if it has one, at the cost of a second read. Not with `owner`.
      schema: {type: boolean, default: false}
    reason:
      name: reason
      in: query
      description: Appears in the audit log.
      schema: {type: string, maxLength: 1000, default: revoked by an operator}
    token:
      name: token
      in: query
      description: Revokes only the hold with this fencing token.
      schema: {type: integer, format: int64, minimum: 1}
    unsafe:
      name: unsafe
      in: query
      description: Frees the lease immediately. Two holders are possible until the old one's deadline.
      schema: {type: boolean, default: false}
    prefix:
      name: prefix
      in: query
      description: Selects the names that start with this text.
      schema: {type: string}
    after:
      name: after
      in: query
      description: The last name of the previous page.
      schema: {type: string}
    limit:
      name: limit
      in: query
      description: The page size.
      schema: {type: integer, minimum: 1, maximum: 10000, default: 1000}
    tolerance:
      name: tolerance
      in: query
      description: Also checks all members, which takes up to 4 s, or 8 s behind two other checks, and adds `failureTolerance`.
      schema: {type: boolean, default: false}
    at:
      name: at
      in: query
      description: A log index. A replica that is already past it uses its applied index.
      schema: {type: integer, format: int64, minimum: 0, default: 0}

  responses:
    Head:
      description: The status and headers of the corresponding GET.
    NoReplica:
      description: The node has the client role. Send administration and caller renewal to a member.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    Rejected:
      description: |
        - 400: bad input, which `field` names.
        - 401: the token is missing or wrong, its identity was removed while the request waited, or the node has TLS and no token.
        - 403: a cross-origin request, or on loopback a `Host` other than a loopback address, `localhost` or the `--http` host. With the field `name`, the caller's identity or a node in the client role lacks a right.
        - 404, 405: an unknown path, or a wrong method.
        - 413: the body exceeds 16 KiB. Above 16 MiB, the node closes the connection instead.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    Failed:
      description: |
        - 500: an internal error, which the node has logged.
        - 503: with `unavailable`, the request had no effect. With `indeterminate`, it may have had one.
      headers:
        Retry-After:
          description: With 503, the seconds to wait before sending the request to this node again.
          schema: {type: integer}
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}

  schemas:
    Duration:
      type: string
      description: Rounded up to milliseconds.
      examples: [250ms, 10s, 1m30s]
    AcquireRequest:
      type: object
      required: [owner, ttl, renewal]
      additionalProperties: false
      properties:
        owner: {type: string, description: "At most 256 bytes of UTF-8; not blank, and without control characters."}
        ttl: {$ref: "#/components/schemas/Duration", description: "100 ms to 24 h."}
        wait:
          anyOf: [{$ref: "#/components/schemas/Duration"}, {type: "null"}]
          description: "How long to queue, up to 24 h. The default is 0s. With `requestId`, at most a third of the TTL is used."
        requestId:
          type: [string, "null"]
          minLength: 22
          maxLength: 256
          description: >-
            With caller renewal, a random secret that is new for each acquisition. A repeat through any member returns the same
            grant, or keeps the same place in the queue. A waiter loses its place one TTL after its last request, or by a repeat without `wait`.
            Not with `reclaim`.


            The id applies to one lease name and one identity. Each request renews the grant or the place for one TTL,
            and so does a hand-over during its wait; an open connection alone prolongs nothing. `validMillis` is always
            0.8 times the TTL. A repeat may change `wait`, but another `owner`, `ttl` or `value` gets 400.


            The store forgets the id once its grant or place has ended. A later duplicate is a new acquire, which no
            caller renews, so it can delay the others by one TTL. With `reclaim`, it would take the lease from the
            owner's next acquisition, which is why that combination gets 400.


            A waiter that stops repeating can be granted the lease until its place expires. The session of a waiter that
            has left counts towards the limits for up to a minute. If a grant is safely revoked before its waiter has
            learned of it, nobody can release it, and the lease is idle for up to one TTL.
        value:
          type: [string, "null"]
          description: >-
            Shown in listings, and in `current` and `granted` events. At most 1,024 bytes of UTF-8. The commands' text output
            escapes control characters and shortens the value to 400 characters; `--json` prints all of it.
        renewal:
          type: string
          enum: [caller, node]
          description: Who renews the lease. Only with `caller` does the lease end when its caller dies.
        reclaim:
          type: boolean
          default: false
          description: "Immediately takes the lease from an earlier holder with the same owner, even a live one, so that holder must have stopped."
        releaseOnShutdown:
          type: boolean
          default: false
          description: >-
            Releases the lease when this node shuts down, instead of letting it expire. Not with caller renewal.
            If any of the owner's acquires omits it, the lease is left to expire, and after a restart the owner must wait or reclaim.
            The node forgets the omission once the owner no longer holds or waits for the lease.
    AcquireResult:
      type: object
      required: [acquired]
      dependentRequired: {holdId: [fencingToken, ttlMillis, validMillis]}
      properties:
        acquired: {type: boolean}
        fencingToken: {type: integer, format: int64, description: "Present if acquired."}
        ttlMillis:
          type: integer
          format: int64
          description: "The TTL in force. With node renewal, omitted if it could not be read within 1.5 s."
        holdId:
          type: string
          description: >-
            With caller renewal, the opaque secret that renews and releases the hold. It has 128 bits that are random or
            derive from the `requestId`, and is valid for one lease name in one cluster. It is not stored, listed or
            logged, and does not survive a restore. If a restore reuses an earlier cluster name, only members that were
            added afterwards would still accept it.
        validMillis:
          type: integer
          format: int64
          description: "How long the hold is valid, counted from when the caller sent this request. It is the TTL less the member's `margin`."
        holder: {$ref: "#/components/schemas/Holder", description: "The other holder, if it is known. Omitted with `requestId`."}
        queued: {type: boolean, description: "With `requestId`, if not acquired: whether a repeat within the TTL keeps the caller's place."}
    RenewRequest:
      type: object
      required: [holdId]
      additionalProperties: false
      properties:
        holdId: {type: string}
    RenewResult:
      type: object
      required: [alive]
      properties:
        alive:
          type: boolean
          description: >-
            False if the hold is lost, revoked or unknown, as with a wrong lease name or a malformed id; that is final. The other
            fields are then omitted. Release the hold, because a safely revoked lease otherwise stays held until it expires.
        fencingToken: {type: integer, format: int64}
        validMillis:
          type: integer
          format: int64
          description: "How long the hold is valid, counted from when the caller sent this request."
    ReleaseRequest:
      type: object
      additionalProperties: false
      oneOf: [{required: [holdId]}, {required: [owner]}]
      properties:
        holdId: {type: string, description: "For caller renewal, on any member."}
        owner: {type: string, description: "For node renewal, on the node that granted the lease."}
    ReleaseResult:
      type: object
      required: [released]
      properties:
        released:
          type: boolean
          description: >-
            False if the hold is unknown or has ended, or if this node did not hold the lease for the owner. A quick
            repetition with a `holdId` can get true again. A release by `owner` frees a safely revoked lease, although
            it gets false.
    RevokeResult:
      type: object
      required: [revoked]
      properties:
        revoked: {type: boolean}
        fencingToken: {type: integer, format: int64, description: "The token of the targeted hold."}
    Holder:
      type: object
      required: [owner, node]
      properties:
        owner: {type: string}
        node: {type: string}
    Lease:
      type: object
      required: [name, holder, fencingToken, ttlMillis, remainingMillis, waiters]
      description: The holder, the token and the times are null if the lease is free.
      properties:
        name: {type: string}
        holder: {oneOf: [{$ref: "#/components/schemas/Holder"}, {type: "null"}]}
        fencingToken: {type: [integer, "null"], format: int64}
        ttlMillis: {type: [integer, "null"], format: int64}
        remainingMillis:
          type: [integer, "null"]
          format: int64
          description: "The time until expiry in the store. A holder must not use it as its deadline."
        waiters: {type: integer}
        revoked: {type: boolean, description: "True if the lease is revoked but still held; otherwise omitted."}
        value: {type: string}
        checkpoint: {$ref: "#/components/schemas/Checkpoint"}
    Checkpoint:
      type: object
      required: [text, fencingToken, restored]
      properties:
        text: {type: string}
        fencingToken: {type: integer, format: int64, description: "The token of the grant that saved the text."}
        restored: {type: boolean, description: "Whether the cluster was restored or recovered since the save, so that later saves may be lost."}
    OwnerView:
      type: object
      required: [name, alive, fencingToken, remainingMillis, holder]
      properties:
        name: {type: string}
        alive: {type: boolean, description: "Whether this node renews the lease for the owner, considers it valid, and has responded to an acquire with the grant."}
        fencingToken: {type: [integer, "null"], format: int64}
        remainingMillis: {type: integer, format: int64, description: "The time until this node's deadline."}
        holder: {oneOf: [{$ref: "#/components/schemas/Holder"}, {type: "null"}]}
        message: {type: string, description: "Why the holder is unknown."}
    Event:
      type: object
      required: [event]
      properties:
        event:
          type: string
          enum: [current, free, granted, released, expired, taken-over, revoked, lost, leader, behind]
          description: "`current` and `free` give the initial state. `lost` concerns a lease that this node renews."
        name: {type: string}
        owner: {type: string, description: "The new holder of a grant, or the former holder of an ended lease."}
        node: {type: string}
        fencingToken: {type: integer, format: int64}
        value: {type: string}
        reason: {type: string, description: "The reason code of a loss."}
        message: {type: string, description: "The description of a loss."}
        leader: {type: string, description: "Omitted from a `leader` event if no leader is known."}
        term: {type: integer, format: int64}
        missed:
          type: integer
          format: int64
          description: "The number of events dropped before a `behind` event. List the leases again."
    Status:
      type: object
      required: [node, role, leader, term, appliedIndex, leaseTimeNanos, members]
      properties:
        node: {type: string}
        role: {type: string, enum: [LEADER, FOLLOWER, CANDIDATE, LISTENER]}
        leader: {type: [string, "null"]}
        term: {type: integer, format: int64}
        appliedIndex: {type: integer, format: int64}
        leaseTimeNanos: {type: integer, format: int64, description: "The replicated clock at the applied index."}
        members: {type: array, items: {$ref: "#/components/schemas/Member"}}
        waitsFor: {type: string, description: "Why the node is not serving yet."}
        warning: {type: string}
        failure: {type: string, description: "Why the node has stopped serving."}
        failureTolerance: {type: integer, description: "How many more voters can fail; -1 without a quorum."}
    Member:
      type: object
      required: [id, address]
      properties:
        id: {type: string}
        address: {type: string, description: "The Raft address."}
        listener: {type: boolean, description: "True if the member does not vote; otherwise omitted."}
        warning: {type: string}
    Health:
      type: object
      required: [node, healthy, state, needsRestart]
      properties:
        node: {type: string}
        healthy: {type: boolean}
        state: {type: string, enum: [READY, DEGRADED, NOT_SERVING]}
        needsRestart: {type: boolean}
        leader: {type: string}
        warning: {type: string, description: "The problems of a degraded node."}
        error: {type: string, enum: [unavailable]}
        message: {type: string, description: "Why the node is not serving."}
    TransferRequest:
      type: object
      required: [to]
      additionalProperties: false
      properties:
        to: {type: string, description: "A member's id."}
    TransferResult:
      type: object
      required: [transferred, leader]
      properties:
        transferred: {type: boolean}
        leader: {type: [string, "null"]}
    AddMemberRequest:
      type: object
      required: [id, address]
      additionalProperties: false
      properties:
        id: {type: string}
        address: {type: string, description: "The Raft address, as host:port."}
    Digest:
      type: object
      required: [node, index, leaseTimeNanos, lastToken, sha256]
      properties:
        node: {type: string}
        index: {type: integer, format: int64}
        leaseTimeNanos: {type: integer, format: int64}
        lastToken: {type: integer, format: int64}
        sha256: {type: string}
    Snapshot:
      type: object
      required: [node, index]
      properties:
        node: {type: string}
        index: {type: integer, format: int64, description: "The last log entry in the snapshot."}
    Error:
      type: object
      required: [error, message]
      properties:
        error: {type: string, enum: [invalid, unavailable, indeterminate, internal]}
        field: {type: string, description: "The invalid part of the request."}
        message: {type: string}
