using System.ComponentModel;

namespace Barnabas.Protocol;

/// <summary>Static members of a message class, for generic code that creates and decodes it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IMessage<TSelf> : IMessage
    where TSelf : class, IMessage<TSelf>, new()
{
    static abstract MessageFacts Facts { get; }
}
