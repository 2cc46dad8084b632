/**
 * Internal: the registers that a few nodes of the cluster, the <em>voters</em>, keep by consensus, so that no other
 * service has to hold the configuration of groups. The parts below use no thread, clock, socket, file, logger or
 * source of randomness, so the same code runs on nodes and in a simulation. The other classes have what all stores that
 * keep registers have in common. No release promises this package.
 *
 * <p>The parts, in reading order:
 *
 * <ol>
 *   <li><b>Data:</b> {@code Ballot}, {@code Register}, {@code VoterList}
 *   <li><b>Messages:</b> {@code RegisterMessage}
 *   <li><b>Voter:</b> {@code VotingNode} receives the messages, {@code PromisedBallots} decides about ballots,
 *       {@code ListChanges} founds and changes the list of voters, {@code VoterState} is what a voter has on its disk,
 *       in {@code VoterRecord}s
 *   <li><b>Proposer:</b> {@code Proposer} carries out an {@code Operation}, which applies a {@code RegisterChange}
 * </ol>
 *
 * <p>A <em>ballot</em> is the number of one attempt to change a register: the number of the list of voters, a counter,
 * and the process. Comments in the code name these rules:
 *
 * <ul>
 *   <li><b>V1 Change:</b> A proposer asks all voters with a new ballot. When most have answered, it applies the
 *       change to the value of the highest ballot, and has the result accepted by most voters. A higher ballot of
 *       another proposer begins a new attempt after a short random pause. After 50 ms without an answer, the same
 *       request is sent again, and late answers still count
 *   <li><b>V2 Promise:</b> A voter answers a question only if its ballot is above the promised one, and accepts
 *       a value only if its ballot is not below it. Both raise the promise
 *   <li><b>V3 Limit:</b> Promises are not synced. The disk has a limit above all of them, which is raised in
 *       steps of a million; after a restart everything up to it counts as promised. So a change costs two round
 *       trips and one sync
 *   <li><b>V4 Disk first:</b> Every answer waits until what the voter knows about the register is on its disk
 *   <li><b>V5 Conflict:</b> A proposer that finds another value than it expected has that value accepted by most
 *       voters before it reports the conflict. Otherwise its own proposal, which one voter may still have, could be
 *       completed later. It recognises its own earlier attempt by the number of the change
 *   <li><b>V6 Doubt:</b> After 2 s without a result, or if later changes hide whether the proposal was stored,
 *       the outcome is unknown, and R10 applies
 *   <li><b>V7 Read:</b> One round trip is enough if most voters have the same ballot of the present list, or
 *       nothing. Otherwise the read confirms the value as in V5. Equal values in different ballots prove nothing
 *   <li><b>V8 Deletion:</b> stores an empty value with the next version, so that an old compare-and-set never
 *       fits a new record
 *   <li><b>V9 Founding:</b> The first list is made when all voters of the setting are connected, are new, run on
 *       nodes without data of groups, and have the same setting. No node that is connected with one of them may have
 *       such data, either. Its groups were kept elsewhere, and a new store knows nothing of them. An operator
 *       can allow it on nodes that join no group
 *   <li><b>V10 Change of the list:</b> The next list is stored in a register of the present one. Then each voter
 *       ends the present list, copies all registers from a majority that has ended it, or from a voter of the next
 *       list, and votes in the next list. So two lists never decide at the same time. A node that is no voter by its
 *       setting any more votes until then
 *   <li><b>V11 Lost file:</b> A voter has a random id, which is lost with its file. With a new file it is
 *       another voter, which replaces the old one by V10
 *   <li><b>V12 Catching up:</b> Voters that connect compare their registers, and exchange what one of them may
 *       lack. What a voter must not accept any more, because of its promises, is confirmed in a new ballot
 *   <li><b>V13 Old copies:</b> Each voter remembers after how many starts the others have voted. One that has
 *       started votes when the connected ones, and enough for a majority with it, have confirmed its counter. If its
 *       file is an old copy, it becomes a new voter. This finds a copy from before a start that one of them has seen
 * </ul>
 *
 * <p>Founding needs all voters (V9), because two halves with different settings could otherwise each found a store. A
 * voter that has lost its file cannot keep its id (V11), because a value that only the lost file had accepted could be
 * reported as stored and then be forgotten. Addresses are proved by connecting, not by comparing settings, because one
 * address has several spellings and one name can mean different hosts.
 *
 * <p>V14 to V17 decide which processes belong to the cluster. They are in {@code voters.internal.ClusterGate}.
 */
@NullMarked
package dev.handover.replication.register.internal;

import org.jspecify.annotations.NullMarked;
