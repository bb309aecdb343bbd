using System.Diagnostics;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Simulation;

namespace Barnabas.Broker.Tests;

/// <summary>
/// Transactions, well behaved and not: the answers of this node are Apache Kafka's. Errors that only say "not yet" are
/// waited for: how soon a transaction is complete is each node's own affair.
/// </summary>
[Trait("Suite", "Interop")]
[Collection(KafkaPairCollection.Name)]
public sealed class PeerTransactionTests(KafkaPair pair)
{
    private const int Steps = 60;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [PeerFact]
    public void Producers_that_do_anything_in_any_order_are_answered_as_by_Kafka() => pair.Compare(static ask =>
    {
        for (ulong seed = 1; seed <= 12; seed++)
        {
            Walk walk = new(ask, $"walk-{seed}", new SimulatedRandom(seed));
            for (int step = 0; step < Steps; step++)
            {
                ask.Answers[$"seed {seed} step {step:00}"] = walk.Step();
            }
        }
    });

    [PeerFact]
    public void Requests_about_transactions_that_are_not_there_are_answered_as_by_Kafka() => pair.Compare(static ask =>
    {
        Walk.Settle(ask, "settled");
        foreach (string id in (string[])["", "nobody"])
        {
            foreach (short version in (short[])[0, 1, 2, 3, 4, 5])
            {
                EndTxnRequest end = new() { TransactionalId = id, ProducerId = 1, ProducerEpoch = 0 };
                ask.Ask<EndTxnResponse>($"end v{version} '{id}'", end, version);
            }

            foreach (short version in (short[])[0, 1, 2, 3])
            {
                AddPartitionsToTxnRequest add = new()
                {
                    V3AndBelowTransactionalId = id,
                    V3AndBelowTopics = [new() { Name = "walks", Partitions = [0] }],
                };
                ask.Ask<AddPartitionsToTxnResponse>($"add v{version} '{id}'", add, version);
                add.V3AndBelowTopics.Add(new() { Name = "nowhere", Partitions = [0] });
                ask.Ask<AddPartitionsToTxnResponse>($"add nowhere v{version} '{id}'", add, version);
            }

            AddOffsetsToTxnRequest offsets = new() { TransactionalId = id, GroupId = "g" };
            ask.Ask<AddOffsetsToTxnResponse>($"offsets '{id}'", offsets, 3);
            ask.Ask<DescribeTransactionsResponse>(
                $"describe '{id}'", new DescribeTransactionsRequest { TransactionalIds = [id] }, 0);
            TxnOffsetCommitRequest commit = new()
            {
                TransactionalId = id,
                GroupId = "g",
                ProducerId = 1,
                Topics = [new() { Name = "walks", Partitions = [new() { CommittedOffset = 1 }] }],
            };
            foreach (short version in (short[])[3, 4, 5])
            {
                ask.Ask<TxnOffsetCommitResponse>($"commit v{version} '{id}'", commit, version);
            }
        }

        foreach (int timeout in (int[])[-1, 0, 900_001])
        {
            InitProducerIdRequest init = new() { TransactionalId = "nobody", TransactionTimeoutMs = timeout };
            ask.Ask<InitProducerIdResponse>($"init {timeout}", init, 4);
        }

        ask.Ask<InitProducerIdResponse>(
            "init ''", new InitProducerIdRequest { TransactionalId = "", TransactionTimeoutMs = 1 }, 4);
        ask.Ask<ListTransactionsResponse>("list", new ListTransactionsRequest { StateFilters = ["Sleeping"] }, 0);
        DescribeProducersRequest producers = new();
        producers.Topics.Add(new() { Name = "set", PartitionIndexes = [0, 99] });
        producers.Topics.Add(new() { Name = "nowhere", PartitionIndexes = [0] });
        ask.Ask<DescribeProducersResponse>("producers", producers, 0);
    },
        new Intended("^producers.*ErrorMessage", "own words"));

    [PeerFact]
    public void Only_Kafka_acknowledges_records_with_the_sequences_of_an_aborted_batch() => pair.Compare(static ask =>
    {
        Walk.Settle(ask, "rewound");
        TransactionalClient client = new(ask.Connection, "rewound", isOld: true);
        client.Init();
        ProduceRequest next = client.Request("walks", 0, "next");
        Assert.Equal(ErrorCode.None, client.Add("walks", 0));
        Assert.Equal(ErrorCode.None, client.Send("walks", 0, "aborted"));
        ask.Answers["retry"] = $"{Send()}";
        Assert.Equal(ErrorCode.None, client.End(commit: false));
        Assert.True(SpinWait.SpinUntil(client.IsComplete, Patience));
        Assert.Equal(ErrorCode.None, client.Add("walks", 0));
        ask.Answers["is acknowledged"] = $"{Send() == ErrorCode.None}";
        Assert.Equal(ErrorCode.None, client.End(commit: true));

        ErrorCode Send() =>
            (ErrorCode)ask.Prepare<ProduceResponse>(next, 11).Responses[0].PartitionResponses[0].ErrorCode;
    },
        new Intended("^is acknowledged", "Kafka takes them for a duplicate, and commits without them"));

    /// <summary>Producers of one transactional id, the current one and those that it replaced.</summary>
    private sealed class Walk(Dialogue ask, string transactionalId, SimulatedRandom random)
    {
        private ProducerIdAndEpoch _current;
        private ProducerIdAndEpoch _last;
        private bool _isOpen;

        /// <summary>Waits until the node coordinates transactions.</summary>
        public static void Settle(Dialogue ask, string id)
        {
            foreach (string key in (string[])[id, "nobody", ""])
            {
                Until(
                    () => (ErrorCode)ask.Prepare<FindCoordinatorResponse>(
                        new FindCoordinatorRequest { Key = key, KeyType = 1 }, 2).ErrorCode);
                Until(() => (ErrorCode)ask.Prepare<DescribeTransactionsResponse>(
                    new DescribeTransactionsRequest { TransactionalIds = [key.Length == 0 ? "x" : key] }, 0)
                    .TransactionStates[0].ErrorCode);
            }
        }

        public string Step()
        {
            if (_current == default)
            {
                Settle(ask, transactionalId);
                return Init(ProducerIdAndEpoch.None);
            }

            bool old = random.Next(4) == 0;
            ProducerIdAndEpoch producer = old ? _last : _current;
            string who = old ? "last" : "current";
            int partition = random.Next(2);
            bool commit = random.Next(2) == 0;
            return random.Next(12) switch
            {
                0 => "init " + Init(ProducerIdAndEpoch.None),
                // Kafka lets a producer that was replaced abort the open transaction of its successor.
                1 or 2 => _isOpen && old ? "-" : $"go on as {who} " + Init(producer),
                3 or 4 => $"add {partition} as {who} {Add(producer, partition, 3)}",
                5 or 6 => $"add {partition} by the broker as {who} {Add(producer, partition, 5)}",
                7 => $"verify {partition} as {who} {Add(producer, partition, 5, verifyOnly: true)}",
                8 => $"end v4 {commit} as {who} {End(producer, commit, 4)}",
                _ => $"end v5 {commit} as {who} {End(producer, commit, 5)}",
            };
        }

        private static ErrorCode Until(Func<ErrorCode> question)
        {
            var clock = Stopwatch.StartNew();
            while (true)
            {
                ErrorCode error = question();
                if (error is not (ErrorCode.ConcurrentTransactions
                    or ErrorCode.CoordinatorLoadInProgress
                    or ErrorCode.CoordinatorNotAvailable
                    or ErrorCode.NotCoordinator))
                {
                    return error;
                }

                Assert.True(clock.Elapsed < Patience, $"Still {error}.");
                Thread.Sleep(5);
            }
        }

        private string Init(ProducerIdAndEpoch held)
        {
            InitProducerIdResponse response = new();
            ErrorCode error = Until(() =>
            {
                response = ask.Prepare<InitProducerIdResponse>(
                    new InitProducerIdRequest
                    {
                        TransactionalId = transactionalId,
                        TransactionTimeoutMs = 60_000,
                        ProducerId = held.ProducerId,
                        ProducerEpoch = held.Epoch,
                    },
                    5);
                return (ErrorCode)response.ErrorCode;
            });
            return Take(error, response.ProducerId, response.ProducerEpoch);
        }

        private string End(ProducerIdAndEpoch producer, bool commit, short version)
        {
            EndTxnResponse response = new();
            ErrorCode error = Until(() =>
            {
                response = ask.Prepare<EndTxnResponse>(
                    new EndTxnRequest
                    {
                        TransactionalId = transactionalId,
                        ProducerId = producer.ProducerId,
                        ProducerEpoch = producer.Epoch,
                        Committed = commit,
                    },
                    version);
                return (ErrorCode)response.ErrorCode;
            });
            _isOpen &= error != ErrorCode.None;
            return version >= 5 ? Take(error, response.ProducerId, response.ProducerEpoch) : error.ToString();
        }

        private ErrorCode Add(ProducerIdAndEpoch producer, int partition, short version, bool verifyOnly = false)
        {
            List<AddPartitionsToTxnRequest.AddPartitionsToTxnTopic> topics =
                [new() { Name = "walks", Partitions = [partition] }];
            AddPartitionsToTxnRequest request = version < 4
                ? new()
                {
                    V3AndBelowTransactionalId = transactionalId,
                    V3AndBelowProducerId = producer.ProducerId,
                    V3AndBelowProducerEpoch = producer.Epoch,
                    V3AndBelowTopics = topics,
                }
                : new()
                {
                    Transactions =
                    [
                        new()
                        {
                            TransactionalId = transactionalId,
                            ProducerId = producer.ProducerId,
                            ProducerEpoch = producer.Epoch,
                            VerifyOnly = verifyOnly,
                            Topics = topics,
                        },
                    ],
                };
            ErrorCode error = Until(() =>
            {
                AddPartitionsToTxnResponse response = ask.Prepare<AddPartitionsToTxnResponse>(request, version);
                return (ErrorCode)(version < 4
                    ? response.ResultsByTopicV3AndBelow
                    : response.ResultsByTransaction[0].TopicResults)[0].ResultsByPartition[0].PartitionErrorCode;
            });
            _isOpen |= error == ErrorCode.None && !verifyOnly;
            return error;
        }

        private string Take(ErrorCode error, long producerId, short epoch)
        {
            if (error != ErrorCode.None)
            {
                return error.ToString();
            }

            bool isSame = producerId == _current.ProducerId;
            if (new ProducerIdAndEpoch(producerId, epoch) != _current)
            {
                _last = _current == default ? new ProducerIdAndEpoch(1_000_000, 0) : _current;
                _current = new ProducerIdAndEpoch(producerId, epoch);
            }

            _isOpen = false;
            return $"epoch {epoch} of the {(isSame ? "same" : "next")} id";
        }
    }
}
