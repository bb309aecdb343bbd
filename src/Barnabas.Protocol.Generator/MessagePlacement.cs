namespace Barnabas.Protocol.Generator;

/// <summary>
/// Both protocol assemblies read all schemas. The common one defines the client's messages; the other forwards those
/// and defines the rest. Compared by value.
/// </summary>
/// <param name="ClientMessages">The content of <see cref="ListName"/>: an API or another message on each line.</param>
internal sealed record MessagePlacement(string? Assembly, string ClientMessages)
{
    public const string ListName = "client-messages.txt";

    public bool IsCommon => Assembly == "Barnabas.Protocol.Common";

    public bool Defines(MessageHeading message) => IsCommon == ClientMessages.Split('\r', '\n')
        .Contains(message.Kind is "request" or "response" ? ApiTableEmitter.ApiName(message.Name) : message.Name);
}
