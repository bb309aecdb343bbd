namespace Barnabas.Schemas;

/// <summary>
/// Finds the messages that the indexes of a record can name. Some serializers, such as Confluent's for Python, count
/// the entry types of maps among the nested messages. A registry prints fields before messages, so the text does not
/// tell how many maps were declared before a message.
/// </summary>
/// <param name="counting">The writer's numbering, which leaves one candidate; null if it is unknown.</param>
internal sealed class MessageCandidates(ProtoFile file, MapEntryCounting? counting)
{
    private readonly Dictionary<ProtoType, Scope> _scopes = file.Root.Descendants().Append(file.Root).ToDictionary(
        static type => type,
        type => new Scope(
            [.. type.MessagesByIndex(counting ?? MapEntryCounting.Declared)],
            counting is null ? [.. type.MessagesByIndex(MapEntryCounting.None).OfType<ProtoType>()] : [],
            type.Fields.Count(static field => field.KeyType is not null)));

    /// <summary>Consumes the indexes. Returns at least one message, first the one by our own numbering.</summary>
    public List<ProtoType> Read(ref ReadOnlySpan<byte> data)
    {
        BinaryInput input = new(data);
        long steps = input.ZigZag();
        List<ProtoType> types = [file.Root];
        for (long step = 0; step < Math.Max(1, steps); step++)
        {
            long index = steps > 0 ? input.ZigZag() : steps;
            List<ProtoType> inner = [];
            foreach (ProtoType type in types)
            {
                _scopes[type].AddCandidates(index, inner);
            }

            types = inner.Count > 0 ? inner : throw new FormatException("the schema has no such message");
        }

        data = input.Rest;
        return types;
    }

    /// <param name="Indexed">By the known or the usual numbering.</param>
    /// <param name="Messages">Those that another numbering can name.</param>
    private sealed record Scope(ProtoType?[] Indexed, ProtoType[] Messages, int Maps)
    {
        public void AddCandidates(long index, List<ProtoType> found)
        {
            int first = found.Count;
            ProtoType? literal = (ulong)index < (ulong)Indexed.Length ? Indexed[index] : null;
            if (literal is { IsMapEntry: false })
            {
                found.Add(literal);
            }

            for (long at = Math.Min(index, Messages.Length - 1); at >= 0 && index - at <= Maps; at--)
            {
                if (Messages[at] != literal)
                {
                    found.Add(Messages[at]);
                }
            }

            // A text can have both declared entry types and map fields, and Go counts them all.
            if (Maps > 0 && Messages.Length > 0 && (ulong)(index - Maps) < (ulong)Indexed.Length
                && Indexed[index - Maps] is { IsMapEntry: false } shifted && found.IndexOf(shifted, first) < 0)
            {
                found.Add(shifted);
            }
        }
    }
}
