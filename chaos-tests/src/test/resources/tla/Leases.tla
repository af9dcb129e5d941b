------------------------------- MODULE Leases -------------------------------
(***************************************************************************)
(* One leader's leases, and the election of its successor. LeasesModelIT   *)
(* checks it with TLC.                                                     *)
(*                                                                         *)
(* Time is real time, in ticks. A lease on the slowest permitted clock     *)
(* lasts LeaseTicks, and a promise on the fastest PromiseTicks. A follower *)
(* may receive any request that was ever sent, at any time, so messages    *)
(* are lost, repeated and reordered. Any server may take no step while     *)
(* time passes, which covers pauses. Membership.tla covers the quorums of  *)
(* changing configurations.                                                *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS Leader, Follower, MaxRound, LeaseTicks, PromiseTicks,
          VoteWaits,       \* a vote counts only after the voter's promise has ended
          RestartPromises, \* a restarted server assumes that it has just made a promise
          OrdersReleases,  \* a release does not end the promise of a later round
          VoidsGrants      \* the leader ignores the grants of rounds that it has released

VARIABLES round,     \* the leader's latest ReadIndex round
          left,      \* per round: the ticks until its lease ends
          released,  \* the rounds after which the leader gave up its lease
          grants,    \* the pairs of follower and round that were granted
          promise,   \* per follower: the latest round, and the ticks until the promise ends
          restarted, \* per follower: the ticks until it has waited out forgotten promises
          entered,   \* the servers that are in the next term
          votes      \* those whose vote has reached the candidate

vars == <<round, left, released, grants, promise, restarted, entered, votes>>

Server == Follower \cup {Leader}
Quorum(q) == 2 * Cardinality(q) > Cardinality(Server)
Max(a, b) == IF a > b THEN a ELSE b
Less(n) == IF n = 0 THEN 0 ELSE n - 1
None == [round |-> 0, left |-> 0]

Init == /\ round = 0 /\ left = [r \in 1..MaxRound |-> 0] /\ released = {} /\ grants = {}
        /\ promise = [f \in Follower |-> None] /\ restarted = [f \in Follower |-> 0]
        /\ entered = {} /\ votes = {}

Tick == /\ left' = [r \in 1..MaxRound |-> Less(left[r])]
        /\ promise' = [f \in Follower |-> IF promise[f].left <= 1 THEN None
                                          ELSE [promise[f] EXCEPT !.left = @ - 1]]
        /\ restarted' = [f \in Follower |-> Less(restarted[f])]
        /\ UNCHANGED <<round, released, grants, entered, votes>>

\* ReadIndexQueries.query: the lease counts from before the request is sent.
Begin == /\ round < MaxRound /\ round' = round + 1
         /\ left' = [left EXCEPT ![round + 1] = LeaseTicks]
         /\ UNCHANGED <<released, grants, promise, restarted, entered, votes>>

\* Promises.grant
Grant(f, r) ==
    /\ r <= round /\ f \notin entered
    /\ promise' = [promise EXCEPT ![f] = [round |-> Max(@.round, r), left |-> PromiseTicks]]
    /\ grants' = grants \cup {<<f, r>>}
    /\ UNCHANGED <<round, left, released, restarted, entered, votes>>

\* Lease.release, before a transfer. If that fails, later rounds request leases again.
GiveUp == /\ round > 0 /\ released' = released \cup {round}
          /\ UNCHANGED <<round, left, grants, promise, restarted, entered, votes>>

\* Promises.release
Release(f, r) ==
    /\ r \in released /\ (OrdersReleases => promise[f].round <= r)
    /\ promise' = [promise EXCEPT ![f] = None]
    /\ UNCHANGED <<round, left, released, grants, restarted, entered, votes>>

Restart(f) ==
    /\ promise' = [promise EXCEPT ![f] = None]
    /\ restarted' = [restarted EXCEPT ![f] = IF RestartPromises THEN PromiseTicks ELSE 0]
    /\ UNCHANGED <<round, left, released, grants, entered, votes>>

\* An election may begin at any time. A leader that enters the next term no longer leads.
Enter(s) == /\ entered' = entered \cup {s}
            /\ UNCHANGED <<round, left, released, grants, promise, restarted, votes>>

\* VoteService.respond, and Candidacy.changeToLeader for the candidate's own vote.
Vote(s) == /\ s \in entered
           /\ (VoteWaits /\ s \in Follower) => (promise[s].left = 0 /\ restarted[s] = 0)
           /\ votes' = votes \cup {s}
           /\ UNCHANGED <<round, left, released, grants, promise, restarted, entered>>

Next == \/ Tick \/ Begin \/ GiveUp
        \/ \E f \in Follower : Restart(f) \/ \E r \in 1..MaxRound : Grant(f, r) \/ Release(f, r)
        \/ \E s \in Server : Enter(s) \/ Vote(s)

Spec == Init /\ [][Next]_vars

\* Lease.remainingNanos, if every grant reaches the leader at once.
Counts(f) == \E r \in 1..MaxRound : /\ <<f, r>> \in grants /\ left[r] > 0
                                    /\ VoidsGrants => \A given \in released : r > given
HasLease == Leader \notin entered /\ Quorum({Leader} \cup {f \in Follower : Counts(f)})

NoLeaseBesideNewLeader == ~(HasLease /\ Quorum(votes))
=============================================================================
