using System.ComponentModel;

namespace Barnabas.Records;

/// <summary>
/// How far the compressed batches that a thread appends in one turn may expand. A batch that expands further is refused
/// before anything of it has changed, and so are all compressed ones after it: the caller appends them elsewhere,
/// without a budget. Not thread-safe.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ExpansionBudget
{
    private bool _hasRefused;

    public int BytesLeft { get; private set; }

    /// <summary>Starts a turn.</summary>
    public void Begin(int bytes) => (BytesLeft, _hasRefused) = (bytes, false);

    /// <summary>True once for each batch that was refused because of this budget, whatever its error says.</summary>
    public bool TakeRefusal()
    {
        bool hasRefused = _hasRefused;
        _hasRefused = false;
        return hasRefused;
    }

    internal void Spend(long bytes) => BytesLeft = (int)Math.Max(0, BytesLeft - bytes);

    internal void Refuse() => (BytesLeft, _hasRefused) = (0, true);
}
