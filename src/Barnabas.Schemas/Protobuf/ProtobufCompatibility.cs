namespace Barnabas.Schemas;

/// <summary>Compares two .proto files by the numbers of their fields.</summary>
internal sealed class ProtobufCompatibility(Comparison comparison, ProtoNames readerNames, ProtoNames writerNames)
{
    private readonly ILookup<string, ProtoField> _readerExtensions = ExtensionsIn(readerNames);
    private readonly ILookup<string, ProtoField> _writerExtensions = ExtensionsIn(writerNames);

    public void CheckFile(ProtoType reader, ProtoType writer)
    {
        if (reader.FullName != writer.FullName)
        {
            comparison.Report($"the reader has the package \"{reader.FullName.TrimStart('.')}\", "
                + $"the writer \"{writer.FullName.TrimStart('.')}\"");
            return;
        }

        CheckMessage("", reader, writer);
    }

    private static string? EncodingOf(ProtoField field) =>
        field.Target is { IsEnum: true } ? "varint" : ProtoField.EncodingOf(field.Type);

    private static ILookup<string, ProtoField> ExtensionsIn(ProtoNames names) =>
        names.Extensions.Values.ToLookup(static known => known.Extendee, static known => known.Field);

    private IEnumerable<ProtoField> FieldsOf(ProtoType message, ILookup<string, ProtoField> extensions)
    {
        comparison.Budget.Spend(WorkBudget.NodeSteps * (long)extensions[message.FullName].Count());
        return message.Fields.Concat(extensions[message.FullName]).DistinctBy(static field => field.Number);
    }

    private void CheckMessage(string step, ProtoType reader, ProtoType writer) =>
        comparison.Visit(step, reader, writer, () =>
        {
            comparison.Budget.Spend(WorkBudget.NodeSteps
                * (long)(reader.Types.Count + writer.Types.Count + reader.Fields.Count + writer.Fields.Count));
            Dictionary<string, ProtoType> own = reader.Types.ToDictionary(static type => type.FullName);
            foreach (ProtoType message in writer.Types.Where(static type => !type.IsEnum))
            {
                if (own.GetValueOrDefault(message.FullName) is { IsEnum: false } same)
                {
                    CheckMessage(message.Name, same, message);
                }
                else
                {
                    comparison.Report($"the reader lacks the message {message.Name}");
                }
            }

            CheckFields(reader, writer);
        });

    private void CheckFields(ProtoType reader, ProtoType writer)
    {
        Dictionary<int, ProtoField> written =
            FieldsOf(writer, _writerExtensions).ToDictionary(static field => field.Number);
        Dictionary<string, ProtoField> firstOfOneof = [];
        foreach (ProtoField field in FieldsOf(reader, _readerExtensions))
        {
            written.Remove(field.Number, out ProtoField? other);
            if (field.IsRequired && other is not { IsRequired: true })
            {
                comparison.Report($"the reader requires the field {field.Name}, and the writer does not");
            }

            if (other is null)
            {
                continue;
            }

            CheckField(field, other);
            if (field.Oneof is { } oneof && !firstOfOneof.TryAdd(oneof, other)
                && (other.Oneof is null || other.Oneof != firstOfOneof[oneof].Oneof))
            {
                comparison.Report($"the writer may set both {firstOfOneof[oneof].Name} and {other.Name}, of which "
                    + $"the reader's oneof {oneof} keeps one");
            }
        }

        HashSet<string?> oneofs = [.. reader.Fields.Select(static field => field.Oneof)];
        foreach (ProtoField lost in written.Values)
        {
            if (lost.IsRequired || (lost.Oneof is not null && oneofs.Contains(lost.Oneof)))
            {
                comparison.Report($"the reader lacks the field {lost.Name}, which is "
                    + (lost.Oneof is null ? "required" : $"a case of the oneof {lost.Oneof}"));
            }
        }
    }

    private bool HasAllValues(ProtoType reader, ProtoField writer)
    {
        comparison.Budget.Spend(reader.Fields.Count + (writer.Target?.Fields.Count ?? 0L));
        HashSet<int> known = [.. reader.Fields.Select(static value => value.Number)];
        return writer.Target?.Fields.TrueForAll(value => known.Contains(value.Number)) ?? false;
    }

    private void CheckField(ProtoField reader, ProtoField writer)
    {
        string? encoding = EncodingOf(reader);
        if (encoding != EncodingOf(writer)
            || ProtoField.EncodingOf(reader.KeyType ?? "") != ProtoField.EncodingOf(writer.KeyType ?? "")
            || (reader.Target is not null && writer.Target is not null && reader.FullType != writer.FullType))
        {
            comparison.Report($"field {reader.Number} is {Describe(reader)} for the reader, "
                + $"{Describe(writer)} for the writer");
        }
        else if (reader.IsRepeated != writer.IsRepeated && encoding is not (null or "bytes"))
        {
            comparison.Report($"the numeric field {reader.Name} is repeated in only one of the schemas");
        }
        else if (reader is { IsRequired: true, Target.IsClosedEnum: true } && !HasAllValues(reader.Target, writer))
        {
            comparison.Report($"the reader requires the field {reader.Name}, whose closed enum lacks values of the "
                + "writer");
        }
        else if (encoding is null && reader.IsDelimited != writer.IsDelimited)
        {
            comparison.Report($"the message in the field {reader.Name} is delimited in only one of the schemas");
        }
        else if (encoding is null)
        {
            CheckMessage(reader.Name, reader.Target!, writer.Target!);
        }

        static string Describe(ProtoField field) =>
            field.KeyType is null ? field.FullType : $"map<{field.KeyType}, {field.FullType}>";
    }
}
