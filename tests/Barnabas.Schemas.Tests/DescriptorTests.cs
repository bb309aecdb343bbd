using Depot;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Barnabas.Schemas.Tests;

/// <summary>Compares with the descriptors that protoc has compiled from the same files.</summary>
public class DescriptorTests
{
    private static readonly FileDescriptor[] Files = [RulesReflection.Descriptor, ParcelReflection.Descriptor];

    [Fact]
    public void A_file_and_its_descriptor_are_the_same_schema() => Assert.All(Files, static file =>
        Assert.Equal(Parse(file, TextOf).NormalizedText, Parse(file, Base64Of).NormalizedText));

    [Fact]
    public void The_descriptor_of_a_file_is_that_of_protoc() => Assert.All(Files, static file =>
    {
        FileDescriptorProto expected = Comparable(Base64Of(file));
        Assert.Equal(expected.ToString(), Comparable(Parse(file, TextOf).SerializedText).ToString());
        Assert.Equal(expected.ToByteArray(), Comparable(Parse(file, TextOf).SerializedText).ToByteArray());
        Assert.Equal(expected.ToByteArray(), Comparable(Parse(file, Base64Of).SerializedText).ToByteArray());
    });

    [Fact]
    public void The_descriptor_of_descriptors_survives_a_round_trip()
    {
        ParsedSchema schema = Parse(DescriptorReflection.Descriptor, Base64Of);
        Assert.Equal(
            schema.NormalizedText, ParsedSchema.Parse(SchemaFormat.Protobuf, schema.SerializedText).NormalizedText);
    }

    [Fact]
    public void An_entry_of_a_descriptor_keeps_its_position()
    {
        FileDescriptorProto sent = ParcelReflection.Descriptor.ToProto();
        sent.MessageType[0].NestedType.Add(new DescriptorProto { Name = "Late" });
        ParsedSchema stored = ParseParcel(ParseParcel(sent.ToByteString().ToBase64()).Text);
        Assert.Equal(
            ["Size", "PartSizesEntry", "Late"],
            Comparable(stored.SerializedText).MessageType[0].NestedType.Select(static type => type.Name));
        Assert.Empty(stored.ProblemsReading(Parse(ParcelReflection.Descriptor, TextOf)));
    }

    [Fact]
    public void An_entry_that_a_text_spells_out_keeps_its_position()
    {
        ParsedSchema schema = Samples.Parse(SchemaFormat.Protobuf, """
            message O { repeated MEntry m = 1;
              message MEntry { option map_entry = true; string key = 1; A value = 2; } message A {} }
            """);
        DescriptorProto outer = Comparable(schema.SerializedText).MessageType[0];
        Assert.Equal(["MEntry", "A"], outer.NestedType.Select(static type => type.Name));
        Assert.True(outer.NestedType[0].Options.MapEntry);
    }

    [Fact]
    public void A_damaged_descriptor_is_refused_or_stays_the_same_when_printed()
    {
        Random random = new(1);
        int accepted = 0;
        for (int round = 0; round < 1000; round++)
        {
            byte[] bytes = Files[round % 2].SerializedData.ToByteArray();
            bytes[random.Next(bytes.Length)] ^= (byte)(1 << random.Next(8));
            (string Text, string Normalized) printed;
            try
            {
                ParsedSchema schema = ParseParcel(Convert.ToBase64String(bytes));
                printed = (schema.Text, schema.NormalizedText);
            }
            catch (InvalidSchemaException)
            {
                continue;
            }

            accepted++;
            Assert.Equal(printed.Normalized, ParseParcel(printed.Text).NormalizedText);
            Assert.NotEmpty(ParseParcel(printed.Text).SerializedText);
        }

        Assert.InRange(accepted, 50, 950);
    }

    private static string TextOf(FileDescriptor file) =>
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Protobuf", file.Name));

    private static string Base64Of(FileDescriptor file) => file.SerializedData.ToBase64();

    private static ParsedSchema ParseParcel(string text) =>
        Parse(ParcelReflection.Descriptor, file => file == ParcelReflection.Descriptor ? text : TextOf(file));

    private static ParsedSchema Parse(FileDescriptor file, Func<FileDescriptor, string> spell) => ParsedSchema.Parse(
        SchemaFormat.Protobuf,
        spell(file),
        [.. file.Dependencies.Intersect(Files).Select(import => new SchemaImport(import.Name, Parse(import, spell)))]);

    /// <summary>Generated code omits the default JSON names.</summary>
    private static FileDescriptorProto Comparable(string base64)
    {
        FileDescriptorProto file = FileDescriptorProto.Parser
            .WithExtensionRegistry([RulesExtensions.Rule, RulesExtensions.Notes, RulesExtensions.Needed])
            .ParseFrom(Convert.FromBase64String(base64));
        file.ClearName();
        file.MessageType.SelectMany(static message => message.NestedType.Append(message))
            .SelectMany(static message => message.Field).Concat(file.Extension)
            .Where(static field => field.JsonName != "from").ToList().ForEach(static field => field.ClearJsonName());
        return file;
    }
}
