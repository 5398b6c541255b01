/* Checks that two clients never hold one lease at once, despite leader changes, delays, retries
 * and clock drift.
 *
 * Client 0 acquires, renews and releases; client 1 acquires and releases. Either may abandon a
 * call without learning its outcome. Two replicas alternate as leader. Raft is modelled by its
 * guarantees: a queue of appended entries, of which a leader change keeps any prefix. An entry
 * is committed and applied in one step.
 *
 * Times and tokens are relative, so the state space is finite although time, calls, grants and
 * terms are unbounded. In three ticks a clock advances by 2, 3 or 4 (STEP), a drift of up to a
 * third. With a TTL of 4, a holder may therefore consider its lease valid for at most 4 * (2/3)
 * / (4/3) = 2 on its own clock. */

/*
 * The defect of each seeded error:
 *   LATE_RELEASE: the hold stays alive until its release is acknowledged
 *   SAME_TOKEN: the owner's next acquire gets the old token
 *   MARGIN: the margin is too small for the drift
 *   ACK_TIME, RETRY_TIME: the deadline counts from the reply, or from the last retry
 *   SHRINK: a renewal can move the expiry earlier
 *   OLD_ANCHOR: a leader continues its clock from an earlier term
 *   ANY_TERM: a stamp from another term is accepted
 *   NO_LATCH: a late reply revives a hold
 */
#define ERRORS(F) \
  F(MARGIN) F(ACK_TIME) F(RETRY_TIME) F(LATE_RELEASE) F(SHRINK) F(OLD_ANCHOR) F(ANY_TERM) \
  F(SAME_TOKEN) F(NO_LATCH)
#include "seeded.pml"

#ifndef TTL
#define TTL 4
#endif
#ifndef LIFE
#define LIFE 2      /* how long a holder considers its lease valid */
#endif
#ifndef AHEAD
#define AHEAD 5     /* maximum lead of the leader's lease clock over the applied lease time */
#endif
#ifndef QUEUE
#define QUEUE 1     /* entries appended and not yet committed */
#endif

/* Clock rates: 0 exact, 1 fast, 2 slow. The worst case is fast leaders and a slow holder. */
#ifndef RATE_A
#define RATE_A 1
#endif
#ifndef RATE_B
#define RATE_B 1
#endif
#ifndef RATE_0
#define RATE_0 2
#endif
#ifndef RATE_1
#define RATE_1 0
#endif
#define STEP(rate) (rate==0 -> 1 : (rate==1 -> (phase==0 -> 2 : 1) : (phase==0 -> 0 : 1)))

#define MINUS(a,b) ((a)>(b) -> (a)-(b) : 0)
#define MAX(a,b) ((a)>(b) -> (a) : (b))
#define MIN(a,b) ((a)<(b) -> (a) : (b))

#define NOBODY 2
/* operations of entries and calls */
#define NOTHING 0
#define ACQUIRE 1
#define RENEW 2
#define RELEASE 3
#define EXPIRE 4
/* client states */
#define IDLE 0
#define ASKING 1
#define HOLDS 2
#define RELEASING 3
/* replies */
#define YES 1
#define NO 2

/* A log entry, or a request that is timestamped but not yet appended. */
typedef Entry {
  byte what;
  byte from;
  byte stamp;        /* relative to lease time */
  bool ofCall;       /* belongs to its client's current call */
  bool ofTerm;       /* was timestamped and appended in the same term */
  bool ofGrant       /* carries the current grant's token */
}

typedef Client {
  byte is;
  byte left;         /* time until the local deadline */
  byte call;         /* the current call's operation */
  byte fresh;        /* remaining validity if the current call succeeds */
  bool toSend;       /* a request is in flight to the leader */
  byte reply;        /* the response in flight */
  bool replyGrants;  /* the response carries the current grant's token */
  bool ofGrant       /* the client has the current grant's token */
}

/* the Raft group */
byte phase;
bool leader;
bool ready = true;
byte appended; Entry log[QUEUE];
Entry slot[2];       /* stamped by a replica and not yet appended */
byte clock;          /* the leader's lease clock, relative to lease time */
bool hasLed[2]; byte oldClock[2];    /* each replica's lease clock from an earlier term */
/* the table */
byte owner = NOBODY;
byte expiry;         /* relative to lease time */
bool ofCall;         /* the current grant came from its owner's current call */
/* the clients */
Client client[2];
#define C0 client[0]
#define C1 client[1]
#define X client[x]
#define E log[0]

byte i; byte who; byte by; bool underWay;

/* Separate timestamp and append steps add many states, and only one seeded error needs them. */
#ifdef SLOTS
#define STAMPS_EARLY (1)
#else
#define STAMPS_EARLY SEEDED(ANY_TERM)
#endif

#define ALIVE(x) (client[x].is==HOLDS && client[x].left>0)
#define WORTH (SEEDED(MARGIN) -> LIFE+1 : LIFE)
#define EACH_ENTRY i=0; do :: i<appended ->
#define NEXT ; i++ :: else -> break od; i=0
#define IS_QUIET (appended==0 && slot[0].what==NOTHING && slot[1].what==NOTHING)

inline check() { assert(!(ALIVE(0) && ALIVE(1))) }       /* at most one holder */

inline clear(e) { e.what=NOTHING; e.from=0; e.stamp=0; e.ofCall=0; e.ofTerm=0; e.ofGrant=0 }
inline copy(a,b) {
  a.what=b.what; a.from=b.from; a.stamp=b.stamp;
  a.ofCall=b.ofCall; a.ofTerm=b.ofTerm; a.ofGrant=b.ofGrant
}
inline write(e,w,x,g) {
  e.what=w; e.from=x; e.stamp=clock; e.ofCall=(w!=EXPIRE); e.ofTerm=1; e.ofGrant=g
}

/* ---- The store ---- */

/* A new token exceeds all earlier ones, so every existing reference becomes stale. */
inline newToken() {
  EACH_ENTRY log[i].ofGrant=0 NEXT;
  slot[0].ofGrant=0; slot[1].ofGrant=0;
  C0.ofGrant=0; C0.replyGrants=0; C1.ofGrant=0; C1.replyGrants=0
}

inline leaseTimeGrows(d) {
  expiry=MINUS(expiry,d); clock=MINUS(clock,d);
  oldClock[0]=MINUS(oldClock[0],d); oldClock[1]=MINUS(oldClock[1],d);
  EACH_ENTRY log[i].stamp=MINUS(log[i].stamp,d) NEXT;
  slot[0].stamp=MINUS(slot[0].stamp,d); slot[1].stamp=MINUS(slot[1].stamp,d)
}

inline answer(r) {
  if :: E.ofCall -> client[who].reply=r; client[who].replyGrants=(r==YES) :: else fi
}

inline extend() { expiry=(SEEDED(SHRINK) -> 1 : MAX(expiry,TTL)) }
inline free() { owner=NOBODY; ofCall=0; expiry=0 }

/* A retry returns the same grant; a new call by the same owner gets a new token. */
inline acquire() {
  if
  :: owner!=NOBODY && expiry>0 && owner!=who -> answer(NO)
  :: owner==NOBODY || expiry==0 -> newToken(); owner=who; ofCall=E.ofCall; expiry=TTL; answer(YES)
  :: else ->
     if
     :: SEEDED(SAME_TOKEN) ->
        assert(!E.ofCall || ofCall);                      /* no two calls get one token */
        extend(); answer(YES)
     :: !SEEDED(SAME_TOKEN) && ofCall && E.ofCall -> extend(); answer(YES)
     :: !SEEDED(SAME_TOKEN) && ofCall && !E.ofCall -> skip           /* a stale request */
     :: !SEEDED(SAME_TOKEN) && !ofCall -> newToken(); ofCall=E.ofCall; extend(); answer(YES)
     fi
  fi
}

/* An entry with a timestamp from another term is ignored, and the client retries. */
inline applyFirst() {
  who=E.from;
  if
  :: E.what!=EXPIRE && !E.ofTerm && !SEEDED(ANY_TERM) -> E.what=NOTHING
  :: else -> by=E.stamp; leaseTimeGrows(by); by=0
  fi;
  if
  :: E.what==ACQUIRE -> acquire()
  :: E.what==RENEW && owner==who && E.ofGrant -> extend(); answer(YES)
  :: E.what==RENEW && !(owner==who && E.ofGrant) -> answer(NO)
  :: E.what==RELEASE -> if :: owner==who && E.ofGrant -> free() :: else fi; answer(NO)
  :: E.what==EXPIRE -> if :: owner!=NOBODY && E.ofGrant && expiry==0 -> free() :: else fi
  :: else
  fi;
  who=0;
  i=1; do :: i<appended -> copy(log[i-1],log[i]) NEXT;
  appended--; clear(log[appended]);
  forgetClocks()
}

/* Lease time is irrelevant while there is no holder and no pending entry. */
inline forgetClocks() {
  if
  :: owner==NOBODY && IS_QUIET -> clock=0; oldClock[0]=0; oldClock[1]=0; hasLed[0]=0; hasLed[1]=0
  :: else
  fi
}

/* ---- A client ---- */

inline endHold(x) { X.is=RELEASING; X.left=0 }
inline idle(x) { X.is=IDLE; X.left=0; X.ofGrant=0 }

inline begin(x,w) {
  X.call=w; X.toSend=1;
  if :: w==RELEASE :: else -> X.fresh=WORTH fi
}

/* Ends a completed or abandoned call; its requests in flight become stale. */
inline over(x) {
  X.call=NOTHING; X.fresh=0; X.toSend=0; X.reply=0; X.replyGrants=0;
  if :: owner==x -> ofCall=0 :: else fi;
  EACH_ENTRY if :: log[i].from==x -> log[i].ofCall=0 :: else fi NEXT;
  if :: slot[0].from==x -> slot[0].ofCall=0 :: else fi;
  if :: slot[1].from==x -> slot[1].ofCall=0 :: else fi
}

/* The deadline counts from the call's first send, and a late response never revives a hold. */
inline hear(x) {
  by=(SEEDED(ACK_TIME) -> LIFE : X.fresh);
  if
  :: X.reply==YES && X.call==ACQUIRE -> X.is=HOLDS; X.ofGrant=X.replyGrants; X.left=by
  :: X.reply==YES && X.call==RENEW ->
     if
     :: X.left>0 || SEEDED(NO_LATCH) ->
        assert(X.left>0 || by==0);                        /* an ended hold never revives */
        X.left=MAX(X.left,by)
     :: else -> idle(x)
     fi
  :: else -> idle(x)
  fi;
  by=0; over(x)
}

inline tick() {
  phase=(phase+1)%3;
  if :: ready -> clock=clock+(leader==0 -> STEP(RATE_A) : STEP(RATE_B)) :: else fi;
  if :: hasLed[0] -> oldClock[0]=MIN(oldClock[0]+STEP(RATE_A),AHEAD) :: else fi;
  if :: hasLed[1] -> oldClock[1]=MIN(oldClock[1]+STEP(RATE_B),AHEAD) :: else fi;
  forgetClocks();
  C0.left=MINUS(C0.left,STEP(RATE_0)); C0.fresh=MINUS(C0.fresh,STEP(RATE_0));
  C1.left=MINUS(C1.left,STEP(RATE_1)); C1.fresh=MINUS(C1.fresh,STEP(RATE_1))
}

/* ---- The leader ---- */

inline append(x) {
  write(log[appended],X.call,x,X.ofGrant);
  appended++; X.toSend=0
}

inline proposeExpiry() {
  underWay=0;
  EACH_ENTRY if :: log[i].what==EXPIRE && log[i].ofGrant -> underWay=1 :: else fi NEXT;
  if :: underWay :: else -> write(log[appended],EXPIRE,0,1); appended++ fi;
  underWay=0
}

inline elect(r) {
  hasLed[leader]=SEEDED(OLD_ANCHOR); oldClock[leader]=(SEEDED(OLD_ANCHOR) -> clock : 0);
  leader=r; ready=0; clock=0; slot[0].ofTerm=0; slot[1].ofTerm=0; who=0
}

/* A new leader starts its clock at lease time, after applying all entries of earlier terms. */
inline becomeReady() { ready=1; clock=oldClock[leader]; hasLed[leader]=0; oldClock[leader]=0 }

active proctype System() {
  do
  :: atomic { clock+2<=AHEAD -> d_step { tick(); check() } }

  /* Clients begin a call. A release ends the hold before it is sent. */
  :: atomic { C0.is==IDLE && C0.call==NOTHING -> d_step { begin(0,ACQUIRE); C0.is=ASKING } }
  :: atomic { C1.is==IDLE && C1.call==NOTHING -> d_step { begin(1,ACQUIRE); C1.is=ASKING } }
  :: atomic { ALIVE(0) && C0.call==NOTHING -> d_step { begin(0,RENEW) } }
  :: atomic { ALIVE(0) && C0.call==NOTHING ->
       d_step { begin(0,RELEASE); if :: SEEDED(LATE_RELEASE) :: else -> endHold(0) fi } }
  :: atomic { C1.is==HOLDS && C1.call==NOTHING ->
       d_step { begin(1,RELEASE); endHold(1) } }

  /* A client retries or abandons a call; a response is lost or arrives; a deadline passes. */
  :: atomic { C0.call!=NOTHING && !C0.toSend ->
       d_step { C0.toSend=1; C0.fresh=(SEEDED(RETRY_TIME) -> LIFE : C0.fresh) } }
  :: atomic { C1.call!=NOTHING && !C1.toSend -> d_step { C1.toSend=1 } }
  :: atomic { C0.call!=NOTHING && C0.is!=HOLDS -> d_step { over(0); idle(0) } }
  :: atomic { C1.call!=NOTHING && C1.is!=HOLDS -> d_step { over(1); idle(1) } }
  :: atomic { C0.call==RENEW -> d_step { over(0) } }
  :: atomic { C0.reply!=NOTHING -> d_step { C0.reply=NOTHING; C0.replyGrants=0 } }
  :: atomic { C0.reply!=NOTHING -> d_step { hear(0); check() } }
  :: atomic { C1.reply!=NOTHING -> d_step { hear(1); check() } }
  :: atomic { C0.is==HOLDS && C0.left==0 && C0.call!=RELEASE && !SEEDED(NO_LATCH) ->
       d_step { over(0); idle(0) } }

  /* The leader timestamps and appends requests, and proposes expiries that are due by its clock. */
  :: atomic { ready && appended<QUEUE && C0.toSend -> d_step { append(0) } }
  :: atomic { ready && appended<QUEUE && C1.toSend -> d_step { append(1) } }
  :: atomic { ready && appended<QUEUE && owner!=NOBODY && clock>=expiry ->
       d_step { proposeExpiry() } }
  /* As in Ratis, the leader timestamps first and appends later, possibly in a later term. */
  :: atomic { STAMPS_EARLY && ready && slot[leader].what==NOTHING && C0.toSend ->
       d_step { write(slot[leader],C0.call,0,C0.ofGrant); C0.toSend=0 } }
  :: atomic { STAMPS_EARLY && ready && slot[leader].what==NOTHING && C1.toSend ->
       d_step { write(slot[leader],C1.call,1,C1.ofGrant); C1.toSend=0 } }
  :: atomic { ready && appended<QUEUE && slot[leader].what!=NOTHING ->
       d_step { copy(log[appended],slot[leader]); appended++; clear(slot[leader]) } }
  :: atomic { slot[0].what!=NOTHING -> d_step { clear(slot[0]) } }
  :: atomic { slot[1].what!=NOTHING -> d_step { clear(slot[1]) } }

  /* Raft commits an entry, which is applied; the leader changes; the new one becomes ready. */
  :: atomic { appended>0 -> d_step { applyFirst(); check() } }
  :: atomic { ready ->
       if :: who=leader :: who=1-leader fi;
       d_step { elect(who) };
       do :: appended>0 -> appended--; clear(log[appended]) :: break od }
  :: atomic { !ready && appended==0 -> d_step { becomeReady() } }
  od
}
