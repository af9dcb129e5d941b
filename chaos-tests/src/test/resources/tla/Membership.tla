----------------------------- MODULE Membership -----------------------------
(***************************************************************************)
(* Raft elections and joint consensus with Kvasir's voting rules, for      *)
(* replicas that install snapshots, and that are removed and added again   *)
(* under the same Raft id.                                                 *)
(* MembershipModelIT checks it with TLC.                                   *)
(*                                                                         *)
(* Every log entry carries the configuration in force from it on, so a     *)
(* leader's first entry and the configuration changes stand for writes.    *)
(* An election and an AppendEntries call are one step each. Any server may *)
(* take no step for any time, which covers crashes and network partitions. *)
(* A log here includes the entries that a snapshot stands for.             *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS Server,        \* all Raft ids
          Initial,       \* the first members
          Targets,       \* the member sets that a leader may change to
          MaxTerm, MaxLog, MaxRemovals,
          KeepsTerm,     \* a tombstone has the term; FALSE in 0.2.0
          KeepsLastEntry,\* a tombstone has the last entry; FALSE in 0.2.0
          UsesReadIndex, \* a replica without a tombstone gets one from its leader
          RepeatsJoint,  \* a new leader's first entry keeps a joint configuration; FALSE in 0.5.0
          ReadVotes,     \* the vote that a follower's machine adds to a strong read:
                         \*   "none": there is no such read
                         \*   "checked": as in decision 22
                         \*   "shared": a read that arrives later may use it too
                         \*   "anyTerm", "anyVoter": the leader omits a check
          MembersFrom    \* where a replica that installs a snapshot gets its members:
                         \*   "snapshot"
                         \*   "assumed": from the notification, if the sender runs 0.5.0
                         \*   "notification": the same, but it may lose them again, as in 0.5.0

VARIABLES term,          \* per server; it has voted in this term
          log,           \* per server
          floor,         \* per server: the last entry of its tombstone
          leads,         \* per server
          match,         \* per leader and follower; outlives the follower's log
          assumed,       \* per server: a configuration that overrides its log's, or NoConfig
          committed,     \* the longest log that a leader has committed
          removals,
          read           \* a forwarded read, which may reach any leader at any later time

raftVars == <<term, log, floor, leads, match, assumed, committed, removals>>
vars == <<raftVars, read>>

Max(a, b) == IF a > b THEN a ELSE b
Position(t, i) == [term |-> t, index |-> i]
None == Position(0, 0)
Last(l) == IF l = <<>> THEN None ELSE Position(l[Len(l)].term, Len(l))
Behind(p, q) == p.term < q.term \/ (p.term = q.term /\ p.index < q.index)
Later(p, q) == IF Behind(p, q) THEN q ELSE p
IsPrefix(a, b) == Len(a) <= Len(b) /\ SubSeq(b, 1, Len(a)) = a

\* `old` is empty unless the configuration is joint.
Entry(t, old, new) == [term |-> t, old |-> old, new |-> new]
NoConfig == Entry(0, {}, {})
LoggedConfig(s) == IF log[s] = <<>> THEN NoConfig ELSE log[s][Len(log[s])]
Config(s) == IF assumed[s] = NoConfig THEN LoggedConfig(s) ELSE assumed[s]
Majority(q, members) == 2 * Cardinality(q \cap members) > Cardinality(members)
Quorum(q, c) == Majority(q, c.new) /\ (c.old = {} \/ Majority(q, c.old))
NoMatch == [s \in Server |-> 0]

\* The leader has committed an entry of its own term.
Ready(l) == leads[l] /\ \E i \in 1..Len(committed) :
                          committed[i].term = term[l] /\ IsPrefix(SubSeq(committed, 1, i), log[l])

\* ReadIndex: a quorum is in no later term than the leader.
Confirmed(l) == Ready(l) /\ Quorum({s \in Server : term[s] <= term[l]}, Config(l))

Init == /\ term = [s \in Server |-> IF s \in Initial THEN 1 ELSE 0]
        /\ log = [s \in Server |-> IF s \in Initial THEN <<Entry(1, {}, Initial)>> ELSE <<>>]
        /\ floor = [s \in Server |-> None]
        /\ leads = [s \in Server |-> s = CHOOSE first \in Initial : TRUE]
        /\ match = [s \in Server |-> NoMatch]
        /\ assumed = [s \in Server |-> NoConfig]
        /\ committed = <<Entry(1, {}, Initial)>>
        /\ removals = 0
        /\ read = {}

\* VotingRules.vote. A new member votes from its start, and a candidate that the voter does not know
\* needs a strictly longer log.
Grants(v, c, t) ==
    /\ term[v] < t
    /\ ~Behind(Last(log[c]), floor[v])
    /\ IF c \in Config(v).new
         THEN ~Behind(Last(log[c]), Last(log[v]))
         ELSE log[v] # <<>> /\ Behind(Last(log[v]), Last(log[c]))

\* ElectionTimer.startElection. Lost elections may have raised the term by any amount. A candidate
\* need not be a member, but then its own vote does not count.
Elect(c) ==
    /\ log[c] # <<>>
    /\ ~Behind(Last(log[c]), floor[c])
    /\ Len(log[c]) < MaxLog
    /\ \E t \in (term[c] + 1)..MaxTerm :
       \E voters \in SUBSET {v \in (Config(c).old \cup Config(c).new) \ {c} : Grants(v, c, t)} :
          LET q == voters \cup {c} IN
          /\ Quorum(q, Config(c))
          /\ term' = [s \in Server |-> IF s \in q THEN t ELSE term[s]]
          /\ leads' = [s \in Server |-> s = c \/ (leads[s] /\ s \notin q)]
          /\ match' = [s \in Server |-> IF s \in q THEN NoMatch ELSE match[s]]
          /\ LET old == IF RepeatsJoint THEN Config(c).old ELSE {} IN
             log' = [log EXCEPT ![c] = Append(@, Entry(t, old, Config(c).new))]
    /\ assumed' = [assumed EXCEPT ![c] = NoConfig]
    /\ UNCHANGED <<floor, committed, removals>>

\* The follower receives the first entry that it lacks. It need not be a member yet.
Replicate(l, f) ==
    /\ leads[l] /\ f # l /\ term[f] <= term[l]
    /\ ~IsPrefix(log[l], log[f])
    /\ LET i == CHOOSE n \in 1..Len(log[l]) :
                   /\ IsPrefix(SubSeq(log[l], 1, n - 1), log[f])
                   /\ ~IsPrefix(SubSeq(log[l], 1, n), log[f])
       IN /\ log' = [log EXCEPT ![f] = SubSeq(log[l], 1, i)]
          /\ match' = [match EXCEPT ![f] = NoMatch,
                                    ![l][f] = IF i > Len(committed) THEN Max(@, i) ELSE @]
    /\ term' = [term EXCEPT ![f] = term[l]]
    /\ leads' = [leads EXCEPT ![f] = FALSE]
    /\ assumed' = [assumed EXCEPT ![f] = NoConfig]
    /\ UNCHANGED <<floor, committed, removals>>

\* AppliedMembers. The follower replaces its state and its log with a committed prefix of the leader's.
\* The notification has the leader's current configuration, which may be later, or uncommitted.
Install(l, f) ==
    /\ leads[l] /\ f # l /\ term[f] <= term[l]
    /\ \E i \in 1..Len(committed) :
          LET snapshot == SubSeq(committed, 1, i) IN
          /\ IsPrefix(snapshot, log[l]) /\ ~IsPrefix(snapshot, log[f])
          /\ log' = [log EXCEPT ![f] = snapshot]
    /\ assumed' = [assumed EXCEPT ![f] = IF MembersFrom = "snapshot" THEN NoConfig ELSE Config(l)]
    /\ term' = [term EXCEPT ![f] = term[l]]
    /\ leads' = [leads EXCEPT ![f] = FALSE]
    /\ match' = [match EXCEPT ![f] = NoMatch]
    /\ UNCHANGED <<floor, committed, removals>>

\* Ratis drops a notification's configuration when a write arrives, and returns to the initial members.
FallBack(s) ==
    /\ MembersFrom = "notification" /\ assumed[s] # NoConfig /\ s \in Initial
    /\ assumed' = [assumed EXCEPT ![s] = Entry(1, {}, Initial)]
    /\ UNCHANGED <<term, log, floor, leads, match, committed, removals>>

Committable(l, i) == /\ leads[l] /\ log[l][i].term = term[l]
                     /\ Quorum({l} \cup {s \in Server : match[l][s] >= i}, Config(l))

Commit(l) ==
    /\ \E i \in (Len(committed) + 1)..Len(log[l]) :
          /\ Committable(l, i)
          /\ committed' = SubSeq(log[l], 1, i)
          /\ match' = [match EXCEPT ![l] = [s \in Server |-> IF @[s] > i THEN @[s] ELSE 0]]
    /\ UNCHANGED <<term, log, floor, leads, assumed, removals>>

\* Starts a change of members, or ends the joint configuration.
Reconfigure(l) ==
    /\ Ready(l) /\ IsPrefix(log[l], committed) /\ Len(log[l]) < MaxLog
    /\ \E next \in IF Config(l).old = {}
                     THEN {Entry(term[l], Config(l).new, m) : m \in Targets \ {Config(l).new}}
                     ELSE {Entry(term[l], {}, Config(l).new)} :
          log' = [log EXCEPT ![l] = Append(@, next)]
    /\ UNCHANGED <<term, floor, leads, match, assumed, committed, removals>>

\* Term, log and tombstone are durable. A follower's restart changes nothing in this model.
Restart(s) ==
    /\ leads[s]
    /\ leads' = [leads EXCEPT ![s] = FALSE]
    /\ match' = [match EXCEPT ![s] = NoMatch]
    /\ UNCHANGED <<term, log, floor, assumed, committed, removals>>

Recreate(s, t, last) ==
    /\ ~leads[s] /\ log[s] # <<>> /\ removals < MaxRemovals
    /\ removals' = removals + 1
    /\ log' = [log EXCEPT ![s] = <<>>]
    /\ term' = [term EXCEPT ![s] = t]
    /\ floor' = [floor EXCEPT ![s] = last]
    /\ assumed' = [assumed EXCEPT ![s] = NoConfig]
    /\ UNCHANGED <<leads, match, committed>>

IsOut(s) == LET c == committed[Len(committed)] IN
            /\ s \notin c.old \cup c.new
            /\ \A l \in Server : Len(log[l]) > Len(committed) => s \notin Config(l).new

\* RatisReplicationServer.remove, then create. A whole tombstone makes that safe at any time. The
\* variants get the easier case, in which the group has removed the replica first.
RemoveAndAdd(s) ==
    /\ (KeepsTerm /\ KeepsLastEntry) \/ IsOut(s)
    /\ Recreate(s, IF KeepsTerm THEN term[s] ELSE 0,
                   IF KeepsLastEntry THEN Later(floor[s], Last(log[s])) ELSE None)

\* RatisReplicationServer.rejoin, after a removal that left no tombstone.
Rejoin(s) ==
    /\ IsOut(s)
    /\ IF UsesReadIndex
         THEN \E l \in Server :
                 Confirmed(l) /\ Recreate(s, term[l], Position(term[l], Len(committed)))
         ELSE Recreate(s, 0, None)

\* RatisLog.readVote, by any replica. The read must see what was committed when it arrived, and the
\* latest possible arrival is at the vote.
Forward(s) ==
    /\ ReadVotes # "none" /\ read = {}
    /\ read' = {[voter |-> s, term |-> term[s], needs |-> Len(committed)]}

Share == ReadVotes = "shared" /\ read' = {[r EXCEPT !.needs = Len(committed)] : r \in read}

RaftNext == \E s \in Server : \/ Elect(s) \/ Commit(s) \/ Reconfigure(s) \/ Restart(s)
                              \/ RemoveAndAdd(s) \/ Rejoin(s) \/ FallBack(s)
                              \/ \E f \in Server : Replicate(s, f) \/ Install(s, f)

Next == \/ RaftNext /\ UNCHANGED read
        \/ (Share \/ \E s \in Server : Forward(s)) /\ UNCHANGED raftVars

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
OneLeaderPerTerm == \A a, b \in Server : leads[a] /\ leads[b] /\ term[a] = term[b] => a = b

\* A leader has every committed entry, unless a later term has committed one.
LeaderCompleteness ==
    \A l \in Server :
        leads[l] /\ committed[Len(committed)].term <= term[l] => IsPrefix(committed, log[l])

\* A leader that passes ReadIndex has every committed entry.
NoStaleRead == \A l \in Server : Confirmed(l) => IsPrefix(committed, log[l])

\* ReadIndex.confirms and DecidingVoters.
ConfirmedBy(l, r) == /\ Ready(l) /\ r.voter # l
                     /\ ReadVotes = "anyTerm" \/ r.term = term[l]
                     /\ ReadVotes = "anyVoter" \/ Quorum({l, r.voter}, Config(l))

NoStaleForwardedRead ==
    \A l \in Server, r \in read :
        ConfirmedBy(l, r) => IsPrefix(SubSeq(committed, 1, r.needs), log[l])

NoLostWrite == [][IsPrefix(committed, committed')]_vars
=============================================================================
