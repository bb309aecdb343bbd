namespace Barnabas.Client.Tests;

/// <summary>Apache Kafka 3.9, where partitions are made known to the coordinator beforehand (KIP-98).</summary>
[Trait("Suite", "Interop")]
public sealed class OlderTransactionTests(OlderTransactionTests.OlderBroker broker)
    : TransactionTests(broker), IClassFixture<OlderTransactionTests.OlderBroker>
{
    [PeerFact(NeedsKafka = true)]
    public override Task Readers_see_what_was_committed_and_nothing_of_what_was_aborted() =>
        base.Readers_see_what_was_committed_and_nothing_of_what_was_aborted();

    [PeerFact(NeedsKafka = true)]
    public override Task A_newer_producer_fences_the_older_one() =>
        base.A_newer_producer_fences_the_older_one();

    [PeerFact(NeedsKafka = true)]
    public override Task A_refused_record_leaves_only_the_abort() =>
        base.A_refused_record_leaves_only_the_abort();

    [PeerFact(NeedsKafka = true)]
    public override Task Every_input_has_exactly_one_output_though_the_work_fails() =>
        base.Every_input_has_exactly_one_output_though_the_work_fails();

    public sealed class OlderBroker : PeerBroker
    {
        public override string Version => "3.9.2";
    }
}
