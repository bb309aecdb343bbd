namespace Barnabas.Tiering;

/// <summary>The kinds of call that can fail independently, for example for lack of a permission.</summary>
public enum StoreCall
{
    Probe,
    Upload,
    Read,

    /// <summary>A reader's check of what was read.</summary>
    Verify,
    Delete,
}
