using Barnabas.Kernel;

namespace Barnabas.Records.Tests;

/// <summary>Compressed batches that a thread may only check as far as its budget goes.</summary>
public class ExpansionBudgetTests : ValidatorTestBase
{
    private const int ValueBytes = 100_000;

    private readonly RecordBatchValidator _validator = new(Codecs, new RecordScratchPool(1));
    private readonly ExpansionBudget _budget = new();

    [Theory]
    [MemberData(nameof(Types))]
    public void What_exceeds_it_is_refused_unchanged_and_accepted_without_it(CompressionType type)
    {
        byte[] batch = Of(type, new TestRecord("k", new string('v', ValueBytes), Now));
        byte[] sent = [.. batch];
        _budget.Begin((2 * ValueBytes) + 1_000);
        Assert.Equal(ErrorCode.None, Check([.. sent], _budget));
        Assert.InRange(_budget.BytesLeft, ValueBytes, ValueBytes + 1_000);
        Assert.Equal(ErrorCode.None, Check([.. sent], _budget));
        Assert.False(_budget.TakeRefusal());

        Assert.NotEqual(ErrorCode.None, Check(batch, _budget));
        Assert.True(_budget.TakeRefusal());
        Assert.False(_budget.TakeRefusal());
        Assert.Equal(sent, batch);
        Assert.Equal(ErrorCode.None, Check(batch, budget: null));
    }

    [Theory]
    [MemberData(nameof(Types))]
    public void Once_it_is_exceeded_no_compressed_batch_is_looked_into(CompressionType type)
    {
        _budget.Begin(ValueBytes);
        byte[] large = Of(type, new TestRecord("k", new string('v', ValueBytes), Now));
        Assert.NotEqual(ErrorCode.None, Check(large, _budget));
        Assert.True(_budget.TakeRefusal());
        Assert.NotEqual(ErrorCode.None, Check(Of(type, At(Now)), _budget));
        Assert.True(_budget.TakeRefusal());
        Assert.Equal(ErrorCode.None, Check(Plain(At(Now)), _budget));
        Assert.False(_budget.TakeRefusal());
    }

    [Fact]
    public void What_no_budget_would_suffice_for_is_no_matter_of_the_budget()
    {
        byte[] batch = Of(CompressionType.Gzip, new TestRecord("k", new string('v', ValueBytes), Now));
        _budget.Begin(2 * ValueBytes);
        AppendRules rules = new() { DecompressionLimit = new DecompressionLimit(ValueBytes / 2, 1) };
        Assert.Equal(ErrorCode.MessageTooLarge, Check(batch, _budget, rules));
        Assert.False(_budget.TakeRefusal());
    }

    /// <summary>The last bytes are wrong, so the codec finds out only after it has expanded all others.</summary>
    [Theory]
    [MemberData(nameof(Types))]
    public void A_corrupt_batch_spends_all_of_it(CompressionType type)
    {
        byte[] batch = Of(type, new TestRecord("k", new string('v', ValueBytes), Now));
        batch.AsSpan(^4..).Fill(0xEE);
        new MutableRecordBatch(batch).RenewCrc();
        _budget.Begin(10 * ValueBytes);
        Assert.NotEqual(ErrorCode.None, Check(batch, _budget));
        Assert.False(_budget.TakeRefusal());
        Assert.InRange(_budget.BytesLeft, 0, 9 * ValueBytes);
    }

    private ErrorCode Check(byte[] batch, ExpansionBudget? budget, AppendRules? rules = null) => _validator.Validate(
        batch,
        rules ?? new AppendRules(),
        new AppendContext(AppendOrigin.Client, new Offset(500), new LeaderEpoch(9), Now) { Budget = budget }).Error;
}
