using System.Reflection;

namespace Barnabas.Client.Tests;

public sealed class InterfaceTests
{
    /// <summary>Whoever replaces or wraps a client needs all that it can do.</summary>
    [Theory]
    [InlineData(typeof(KafkaProducer<string, string>), typeof(IKafkaProducer<string, string>))]
    [InlineData(typeof(KafkaConsumer<string, string>), typeof(IKafkaConsumer<string, string>))]
    [InlineData(typeof(KafkaAdmin), typeof(IKafkaAdmin))]
    public void The_interface_of_a_client_has_all_its_members(Type client, Type contract)
    {
        IEnumerable<string?> known = contract.GetInterfaces().Append(contract)
            .SelectMany(static type => type.GetMethods()).Select(static method => method.ToString());
        IEnumerable<string?> members = client.GetMethods(BindingFlags.Public | BindingFlags.Instance)
            .Where(static method => method.DeclaringType != typeof(object))
            // Obsolete members are for programs that are older than the interfaces.
            .Where(static method => !method.IsDefined(typeof(ObsoleteAttribute)))
            .Select(static method => method.ToString());
        Assert.Empty(members.Except(known));
    }
}
