using System.ComponentModel;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Barnabas.Protocol;

namespace Barnabas.Client.Tests;

/// <summary>What an application gets when it adds the client.</summary>
public sealed class DependencyTests
{
    private static readonly Assembly Client = typeof(KafkaProducer).Assembly;

    private static IEnumerable<Type> TypesOfDependencies => Client.GetReferencedAssemblies()
        .Where(static name => name.FullName.StartsWith("Barnabas.", StringComparison.Ordinal))
        .SelectMany(static name => Assembly.Load(name).GetExportedTypes())
        .Where(static type => !type.IsNested);

    [Fact]
    public void The_client_uses_every_message_that_comes_with_it()
    {
        using PEReader file = new(File.OpenRead(Client.Location));
        MetadataReader metadata = file.GetMetadataReader();
        string[] messages = [.. TypesOfDependencies
            .Where(static type => type.IsClass && type.IsAssignableTo(typeof(IMessage)))
            .Select(static type => type.Name)];
        Assert.Contains(nameof(MetadataRequest), messages);
        Assert.Empty(messages.Except(
            metadata.TypeReferences.Select(handle => metadata.GetString(metadata.GetTypeReference(handle).Name))));
    }

    [Fact]
    public void Editors_suggest_only_types_for_applications()
    {
        string[] exposed = File.ReadAllLines(
            Path.Combine(AppContext.BaseDirectory, "../../../../ApiCompat/shared-types.txt"));
        Assert.Equal(["CompressionException", "ErrorCodes", "GzipCodec"], TypesOfDependencies
            .Where(type => !type.IsDefined(typeof(EditorBrowsableAttribute)) && !exposed.Contains(type.FullName))
            .Select(static type => type.Name)
            .Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("Barnabas.Protocol.MetadataResponse+MetadataResponseTopic, Barnabas.Protocol")]
    [InlineData("Barnabas.Protocol.KafkaReader, Barnabas.Protocol")]
    [InlineData("Barnabas.Security.KeyStore, Barnabas.Security")]
    public void A_moved_type_is_found_in_its_former_assembly(string name) => Assert.NotNull(Type.GetType(name));
}
