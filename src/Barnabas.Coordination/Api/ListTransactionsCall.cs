using System.Text.RegularExpressions;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

internal sealed class ListTransactionsCall(
    CoordinatorDrivers<TransactionShard> drivers,
    int partitions,
    ListTransactionsRequest request,
    IReplyTo<ListTransactionsResponse> receiver)
    : GatheringCall<TransactionShard, ListTransactionsResponse>(drivers, receiver, new ListTransactionsResponse())
{
    private static readonly string[] StateNames = Enum.GetNames<TransactionState>();

    private Regex? _pattern;

    private ListTransactionsRequest Request => request;

    // A part is a whole partition.
    protected override int WeightPerTurn => 1;

    protected override IEnumerable<CoordinatorCall<TransactionShard>> Parts()
    {
        foreach (string state in request.StateFilters)
        {
            if (!StateNames.Contains(state))
            {
                Response.UnknownStateFilters.Add(state);
            }
        }

        if (!TryReadPattern())
        {
            Response.ErrorCode = (short)ErrorCode.InvalidRegularExpression;
            yield break;
        }

        for (int i = 0; i < partitions; i++)
        {
            yield return new ListPart(this, i);
        }
    }

    protected override void Finish()
    {
        if (Response.ErrorCode != 0)
        {
            Response.TransactionStates.Clear();
        }
    }

    /// <summary>The syntax is that of RE2/J, as in Apache Kafka (KIP-1152).</summary>
    private bool TryReadPattern()
    {
        if (string.IsNullOrEmpty(request.TransactionalIdPattern))
        {
            return true;
        }

        try
        {
            _pattern = new Re2Parser(request.TransactionalIdPattern, new Alphabet(isAscii: false)).Compile();
            return true;
        }
        catch (PatternSyntaxException)
        {
            return false;
        }
    }

    private sealed class ListPart(ListTransactionsCall whole, int partition) : Part(whole, partition)
    {
        protected override CoordinatorResult ExecutePart(TransactionShard shard, CoordinatorTime now, long committed)
        {
            shard.Queries.List(whole.Request, whole._pattern, whole.Response, now.UnixMilliseconds, committed);
            Complete(ErrorCode.None);
            return CoordinatorResult.Nothing;
        }

        // Each node lists only the partitions that it leads.
        protected override void Fill(ErrorCode error)
        {
            if (error is not (ErrorCode.None or ErrorCode.NotCoordinator))
            {
                whole.Response.ErrorCode = (short)error;
            }
        }
    }
}
