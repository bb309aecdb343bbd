using System.Runtime.CompilerServices;
using Barnabas.Protocol;

// For programs that were compiled when these types were in this assembly. The generator adds the messages.
[assembly: TypeForwardedTo(typeof(ApiKey))]
[assembly: TypeForwardedTo(typeof(ApiKeyFacts))]
[assembly: TypeForwardedTo(typeof(ApiKeys))]
[assembly: TypeForwardedTo(typeof(ApiListeners))]
[assembly: TypeForwardedTo(typeof(ErrorText))]
[assembly: TypeForwardedTo(typeof(IApiMessage))]
[assembly: TypeForwardedTo(typeof(IMessage))]
[assembly: TypeForwardedTo(typeof(IMessage<>))]
[assembly: TypeForwardedTo(typeof(IResponse))]
[assembly: TypeForwardedTo(typeof(IThrottledResponse))]
[assembly: TypeForwardedTo(typeof(KafkaReader))]
[assembly: TypeForwardedTo(typeof(KafkaWriter))]
[assembly: TypeForwardedTo(typeof(MessageBytes))]
[assembly: TypeForwardedTo(typeof(MessageFacts))]
[assembly: TypeForwardedTo(typeof(UnsupportedVersionException))]
