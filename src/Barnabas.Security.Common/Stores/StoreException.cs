using System.ComponentModel;

namespace Barnabas.Security;

/// <summary>
/// A key store or trust store cannot be read. The message is a predicate, to follow the name of the store: "contains no
/// certificate". It never contains a secret.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StoreException(string message) : Exception(message);
