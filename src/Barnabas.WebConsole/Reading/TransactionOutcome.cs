namespace Barnabas.WebConsole;

/// <summary>What has become of the transaction of a record.</summary>
internal enum TransactionOutcome
{
    /// <summary>The record is in no transaction.</summary>
    None,
    Committed,
    Aborted,

    /// <summary>Not known yet, because this transaction or an earlier one of the partition is open.</summary>
    Pending,
}
