namespace Barnabas.Schemas;

/// <summary>
/// Checks that bytes are a message: known fields have their encoding, strings are UTF-8, and required fields are there.
/// Unknown fields are allowed, as in Google's libraries.
/// </summary>
internal struct ProtobufValidator(WorkBudget budget)
{
    private const int StartGroup = 3;
    private const int EndGroup = 4;

    private string? _field;

    public bool HasUnknownFields { get; private set; }

    public void Validate(ProtoMessage message, ReadOnlySpan<byte> data)
    {
        try
        {
            BinaryInput input = new(data);
            SkipMessage(message, ref input, group: null, 0);
        }
        catch (FormatException failure) when (_field is not null)
        {
            throw new FormatException($"at the field {_field}: {failure.Message}");
        }
    }

    private static void SkipNumber(int wireType, ref BinaryInput input) => _ = wireType switch
    {
        WireMessage.Varint => input.Varint(),
        WireMessage.Fixed64 => input.Fixed64(),
        WireMessage.Fixed32 => input.Fixed32(),
        _ => throw new FormatException($"there is no wire type {wireType}"),
    };

    /// <param name="message">Null if its type is not known.</param>
    /// <param name="group">The number of the tag that ends it; null if the input does.</param>
    private void SkipMessage(ProtoMessage? message, ref BinaryInput input, int? group, int depth)
    {
        BinaryInput.CheckDepth(depth);
        string? outer = _field;
        HashSet<int>? seen = message?.Required.Count > 0 ? [] : null;
        while (group is not null || !input.Rest.IsEmpty)
        {
            budget.Spend(1);
            ulong tag = input.Varint();
            (int number, int wireType) = ((int)(tag >> 3), (int)(tag & 7));
            if (tag is < 8 or > uint.MaxValue || (wireType == EndGroup && number != group))
            {
                throw new FormatException($"{tag} is not the tag of a field");
            }

            if (wireType == EndGroup)
            {
                break;
            }

            ProtoMessage.Field? field = message?.ByNumber.GetValueOrDefault(number);
            _field = field?.Name ?? outer;
            HasUnknownFields |= field is null;
            seen?.Add(number);
            SkipValue(field, number, wireType, ref input, depth);
            _field = outer;
        }

        for (int i = 0; seen is not null && i < message!.Required.Count; i++)
        {
            if (!seen.Contains(message.Required[i].Number))
            {
                throw new FormatException($"the required field {message.Required[i].Name} is missing");
            }
        }
    }

    private void SkipValue(ProtoMessage.Field? field, int number, int wireType, ref BinaryInput input, int depth)
    {
        bool isPacked = wireType == WireMessage.Delimited && field is { IsPackable: true };
        int? expected = field is { IsGroup: true } ? StartGroup
            : field?.Entry is not null ? WireMessage.Delimited
            : field?.WireType;
        if (expected is not null && wireType != expected && !isPacked)
        {
            throw new FormatException($"it has the wire type {wireType}, which is not that of {field!.Type}");
        }

        if (wireType == StartGroup)
        {
            SkipMessage(field?.Target, ref input, number, depth + 1);
            return;
        }

        if (wireType != WireMessage.Delimited)
        {
            SkipNumber(wireType, ref input);
            return;
        }

        BinaryInput content = new(input.Bytes((long)input.Varint()));
        if (isPacked)
        {
            while (!content.Rest.IsEmpty)
            {
                SkipNumber(expected!.Value, ref content);
            }
        }
        else if ((field?.Entry ?? field?.Target) is { } inner)
        {
            SkipMessage(inner, ref content, group: null, depth + 1);
        }
        else if (field is { Type: "string", RequiresUtf8: true })
        {
            BinaryInput.RequireUtf8(content.Rest);
        }
    }
}
