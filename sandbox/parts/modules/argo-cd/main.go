// The two programs of Argo CD that reconcile Applications. Its own binary also has the API server, the CLI and more, which double the build.
package main

import (
	"os"
	"time"

	reposerver "github.com/argoproj/argo-cd/v3/cmd/argocd-repo-server/commands"
	"github.com/argoproj/argo-cd/v3/controller"
	"github.com/argoproj/argo-cd/v3/controller/sharding"
	"github.com/argoproj/argo-cd/v3/pkg/client/clientset/versioned"
	"github.com/argoproj/argo-cd/v3/reposerver/apiclient"
	"github.com/argoproj/argo-cd/v3/util/argo"
	"github.com/argoproj/argo-cd/v3/util/argo/normalizers"
	"github.com/argoproj/argo-cd/v3/util/cache"
	"github.com/argoproj/argo-cd/v3/util/cache/appstate"
	"github.com/argoproj/argo-cd/v3/util/errors"
	"github.com/argoproj/argo-cd/v3/util/kube"
	"github.com/argoproj/argo-cd/v3/util/settings"
	"github.com/spf13/cobra"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
)

const namespace = "argocd"

// Argo CD's own command serves metrics on all interfaces, and has no flag for the address. Self-healing waits 1 s, without a backoff.
func runController(command *cobra.Command, args []string) {
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	errors.CheckError(err)
	config.UserAgent = "argocd-application-controller"
	client := kubernetes.NewForConfigOrDie(config)
	manager := settings.NewSettingsManager(command.Context(), client, namespace)
	shards, err := sharding.GetClusterSharding(client, manager, "legacy", false)
	errors.CheckError(err)
	repositories := apiclient.NewRepoServerClientset(args[0], 60, apiclient.TLSConfiguration{DisableTLS: true})
	states := appstate.NewCache(cache.NewCache(cache.NewInMemoryCache(time.Hour)), time.Hour)
	const resync = 2 * time.Minute
	applications, err := controller.NewApplicationController(
		namespace, manager, client, versioned.NewForConfigOrDie(config), repositories, nil, states, kube.NewKubectl(),
		resync, 0, 0, time.Second, nil, 0, 0, resync, 0, 0, nil, nil, nil, 20, false, shards, nil, nil, false, false,
		normalizers.IgnoreNormalizerOpts{}, argo.DefaultEnableEventList(), false,
	)
	errors.CheckError(err)
	applications.GetMetricsServer().Addr = "127.0.0.1:0"
	applications.Run(command.Context(), 20, 10)
}

func main() {
	root := &cobra.Command{Use: "argocd"}
	root.AddCommand(reposerver.NewCommand(), &cobra.Command{Use: "controller REPO_SERVER", Args: cobra.ExactArgs(1), Run: runController})
	if root.Execute() != nil {
		os.Exit(1)
	}
}
