using System.ComponentModel;

namespace Barnabas.Protocol;

/// <summary>A message cannot be encoded in the requested version.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class UnsupportedVersionException : Exception
{
    public UnsupportedVersionException()
    {
    }

    public UnsupportedVersionException(string message)
        : base(message)
    {
    }

    public UnsupportedVersionException(string message, Exception innerException)
        : base(message, innerException)
    {
    }
}
